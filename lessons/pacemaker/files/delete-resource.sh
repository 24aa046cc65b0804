#!/bin/bash
# Stops and deletes the resource with the agent type $1, if there is one.
set -e
id=$({{run print-resource-id.sh}} "$1")
[ -n "$id" ] || exit 0
# The CIB refuses to delete a resource while a constraint or a tag refers to it.
# pcs removes those references too, and stops the resource first.
pcs resource delete "$id"
crm_resource --wait --timeout 240
