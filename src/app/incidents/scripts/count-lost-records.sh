#!/bin/bash
# Prints "lost COUNT": the number of acknowledged records that the service no longer has. Fails if
# the service's records cannot be read.
#
# Inputs:
#   dir       the client's directory
#   log_file  the client's log
: "${dir:?}" "${log_file:?}"
set -eo pipefail

# Read the log first, so that the service must have every record in it.
acknowledged=$(awk '$2 == "ok" { print $3 }' "$log_file")
stored=$(bash "$dir/read" | tr -d '\0\r')
echo "lost $(printf %s "$acknowledged" | grep -cvxFf <(echo "$stored"))"
