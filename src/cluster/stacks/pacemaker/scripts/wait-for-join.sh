#!/bin/bash
# Waits up to 45 s until Pacemaker on this node has joined the cluster. It has no inputs and always
# succeeds, because there may be no cluster to join.
for ((end = SECONDS + 45; SECONDS < end; )); do
  case $(crmadmin --status "$(uname -n)" --timeout=2s 2> /dev/null) in
    '' | *S_STARTING* | *S_PENDING*) sleep 1.5 ;;
    *) break ;;
  esac
done
true
