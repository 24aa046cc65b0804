#!/bin/bash
# Sends one request of a cold-start trial. A request to an NFS server can hang, so it has a limit.
#
# Inputs:
#   command  the request, which can use $record like the command of a drill's client
: "${command:?}"

record=$(date +%s%3N) timeout --kill-after=5 20 bash -c "$command" > /dev/null < /dev/null
