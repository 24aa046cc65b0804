#!/bin/bash
# Unmanages Apache's group and the DRBD clone.
id() { cibadmin --query | xmllint --xpath "string(//$1/@id)" -; }
for resource in "$(id "group[primitive[@type='apache']]")" "$(id "clone[primitive[@type='drbd']]")"; do
    crm_resource --resource "$resource" --meta --set-parameter is-managed --parameter-value false > /dev/null || exit
done
crm_resource --wait --timeout 60
