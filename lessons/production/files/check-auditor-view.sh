#!/bin/bash
# Queries the CIB as auditor, and checks what the result shows and hides.
fail() { echo "$1"; exit 1; }
id auditor &> /dev/null || fail "There is no user auditor."
cib=$(setpriv --reuid=auditor --regid="$(id -g auditor)" --init-groups cibadmin --query 2> /dev/null)
[[ $cib == *'"{{vip}}"'*"<node_state "* ]] || fail "auditor cannot read both the parameters of vip and the status."
[[ $cib == *"<crm_config"*'type="fence_virt"'*"</resources>"* ]] || fail "auditor cannot see both the properties and the fence device."
device=$(xmllint --xpath "string(//primitive[@class='stonith'][instance_attributes/nvpair/@value]/@id)" - <<< "$cib") || exit 1
[ -z "$device" ] || fail "auditor can read the parameters of $device."
echo "The query shows no parameter of a fence device."
