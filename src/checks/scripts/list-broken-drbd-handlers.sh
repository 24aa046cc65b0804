#!/bin/bash
# Prints the path of each fencing handler of a DRBD resource that this node cannot execute.
#
# Inputs:
#   resource  the name of the DRBD resource

: "${resource:?}"
drbdadm dump "$resource" 2> /dev/null | tr -d '";' | while read -r name path _; do
  case $name in fence-peer | unfence-peer | after-resync-target) ;; *) continue ;; esac
  [[ $path != /* || -x $path ]] || echo "$path"
done
true
