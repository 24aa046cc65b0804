# Removes all constraints, and all resources except the virtual IP address.
set -e
is_vip="instance_attributes/nvpair[@value='{{vip}}']"
cib=$(cibadmin --query --scope configuration)
leftovers=$(xmllint --xpath "count(//resources/*[not($is_vip)] | //constraints/*)" - <<< "$cib")
[ "$leftovers" != 0 ] || exit 0
vip=$(xmllint --xpath "//primitive[$is_vip]" - <<< "$cib")
# Stop them first: an orphan gets only 20 seconds to stop, and an orphaned clone never settles.
for id in $(xmllint --xpath "//primitive[not($is_vip)]/@id" - <<< "$cib" 2> /dev/null | cut -d '"' -f 2); do
    crm_resource --resource "$id" --meta --set-parameter target-role --parameter-value Stopped > /dev/null
done
crm_resource --wait --timeout 240
cibadmin --replace --scope constraints --xml-text '<constraints/>'
cibadmin --replace --scope resources --xml-text "<resources>$vip</resources>"
crm_resource --wait --timeout 240
