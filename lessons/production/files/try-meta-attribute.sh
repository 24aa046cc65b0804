#!/bin/bash
# Sets the meta attribute $2 of the resource $1 to $3, as oncall and in a copy of the CIB.
copy=$(mktemp) && trap 'rm -f "$copy"' EXIT
cibadmin --query > "$copy" || exit 1
CIB_file=$copy CIB_user=oncall crm_resource --resource "$1" --meta --set-parameter "$2" --parameter-value "$3" 2>&1 > /dev/null &&
    echo "Pacemaker allows the change on a copy of the CIB."
