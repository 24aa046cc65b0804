#!/bin/bash
# Checks that only bond0 has the node's backup address, and that it reaches storage.
fail() { echo "$1"; exit 1; }
declare -A addresses=([node1]={{node1_backup_ip}} [node2]={{node2_backup_ip}} [node3]={{node3_backup_ip}})
address=${addresses[$HOSTNAME]}
devices=$(ip -oneline address show to "$address" | awk '{ printf "%s%s", (NR > 1 ? " and " : ""), $2 }')
[ "$devices" = bond0 ] || fail "$address is on ${devices:-no interface}."
[[ $(ip route get {{storage_backup_ip}}) == *" dev bond0 "* ]] || fail "The route to {{storage_backup_ip}} does not use bond0."
ping -c 1 -W 2 {{storage_backup_ip}} > /dev/null || fail "{{storage_backup_ip}} does not respond."
echo "storage responds through bond0."
