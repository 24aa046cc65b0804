#!/bin/bash
# Stops and deletes the resource with the agent type $1, if there is one.
set -e
id=$({{run print-resource-id.sh}} "$1")
[ -n "$id" ] || exit 0
# Stop it before deleting it: an orphan gets only 20 seconds to stop.
crm_resource --resource "$id" --meta --set-parameter target-role --parameter-value Stopped
crm_resource --wait --timeout 240
cibadmin --delete-all --force --xpath "//primitive[@type='$1']"
crm_resource --wait --timeout 240
