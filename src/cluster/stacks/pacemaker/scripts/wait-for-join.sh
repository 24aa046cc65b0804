#!/bin/bash
# Waits until Pacemaker on this node has joined the cluster. The script always succeeds, because
# there may be no cluster to join.
#
# Inputs:
#   timeout_seconds        how long to wait
#   query_timeout_seconds  how long to wait for one answer from the controller
: "${timeout_seconds:?}" "${query_timeout_seconds:?}"

for ((end = SECONDS + timeout_seconds; SECONDS < end; )); do
  case $(crmadmin --status "$(uname -n)" --timeout="${query_timeout_seconds}s" 2> /dev/null) in
    '' | *S_STARTING* | *S_PENDING*) sleep 1.5 ;;
    *) break ;;
  esac
done
true
