#!/bin/bash
# Checks that no colocation or order constraint refers to a member of the file system's group.
cib=$(cibadmin --query --scope configuration) || exit
members="//group[primitive/@type='Filesystem']/primitive/@id"
references="@rsc | @with-rsc | @first | @then | resource_set/resource_ref/@id"
id=$(xmllint --xpath "string((//rsc_colocation | //rsc_order)[($references) = $members]/@id)" - <<< "$cib")
[ -z "$id" ] || { echo "The constraint $id refers to a member. Replace it with a constraint on the group."; exit 1; }
echo "No colocation or order constraint refers to a member of a group."
