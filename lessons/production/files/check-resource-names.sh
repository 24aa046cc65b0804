#!/bin/bash
# Checks that the fence device and the address have the names that later lessons use.
fail() { echo "$1"; exit 1; }
read -r devices addresses < <(cibadmin --query --scope resources | xmllint --xpath "concat(
    count(//primitive[@id='fence'][@type='fence_virt' or @template = //template[@type='fence_virt']/@id]), ' ',
    count(//primitive[@id='vip'][.//nvpair[@name='ip']]))" -)
[ -n "$devices" ] || fail "The CIB cannot be read."
[ "$devices" = 1 ] || fail "No fence_virt device is named fence."
[ "$addresses" = 1 ] || fail "No resource for an IP address is named vip."
echo "Both resources have the required names."
