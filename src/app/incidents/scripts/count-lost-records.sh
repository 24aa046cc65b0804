#!/bin/bash
# Prints "lost COUNT": the number of acknowledged records that the service no longer has. Fails if
# the service's records cannot be read.
set -eo pipefail

# Read the log first, so that the service must have every record in it.
acknowledged=$(awk '$2 == "ok" { print $3 }' /var/log/client.log)
stored=$(bash /usr/local/lib/client/read | tr -d '\0')
echo "lost $(printf %s "$acknowledged" | grep -cvxFf <(echo "$stored"))"
