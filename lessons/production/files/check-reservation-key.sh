#!/bin/bash
# Checks that this node's key is registered on both paths, and is in the fence device's host map.
fail() { echo "$1"; exit 1; }
# fence_mpath records the key with which the cluster has unfenced this node.
key=
[ ! -e /run/cluster/mpath.devices ] || while read -r device value; do
    [ ! "$device" -ef /dev/mapper/reserved ] || key=$value
done < /run/cluster/mpath.devices
[ -n "$key" ] || fail "fence_mpath has not unfenced this node on /dev/mapper/reserved."
count=$(sg_persist --no-inquiry --read-keys /dev/mapper/reserved | grep -cix " *0x$key")
[ "$count" = 2 ] || fail "The key 0x$key has $count registrations instead of 2."
map=$(cibadmin --query --xpath "//primitive[@type='fence_mpath']//nvpair[@name='pcmk_host_map']")
[[ $map =~ ${HOSTNAME}[:=](0x)?0*${key}[^0-9a-f] ]] || fail "pcmk_host_map does not map $HOSTNAME to $key."
echo "The key 0x$key is registered twice."
