#!/bin/bash
# Checks that a resource with the agent type $1, such as apache, is in the file system's group.
cib=$(cibadmin --query --scope configuration) || exit
group=$(xmllint --xpath "string(//group[primitive/@type='Filesystem' and primitive/@type='$1']/@id)" - <<< "$cib")
[ -n "$group" ] || { echo "No group contains both the file system and the $1 resource."; exit 1; }
echo "The group $group contains the file system and the $1 resource."
