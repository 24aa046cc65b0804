#!/bin/bash
# Asks the kernel for the portals, LUNs and initiators of the iSCSI target.
fail() { echo "$1"; exit 1; }
shopt -s nullglob
iqn=iqn.2026-11.test.halab volumes=(sbd data reserved) previous=
cd /sys/kernel/config/target/iscsi/$iqn:san 2> /dev/null || fail "The target $iqn:san does not exist."
for group in tpgt_*; do
    [ "$(< $group/attrib/generate_node_acls)" = 0 ] || fail "tpg${group#*_} admits any initiator (generate_node_acls)."
    for acl in "$group"/acls/*; do
        [[ $acl == */$iqn:node[123] ]] || fail "tpg${group#*_} also admits ${acl##*/}."
    done
done
for address in {{storage_ip}} {{storage_backup_ip}}; do
    portals=(tpgt_*/np/"$address":3260)
    group=${portals[0]%%/*}
    [ -n "$group" ] || fail "No portal is bound to $address:3260."
    [ "$group" != "$previous" ] || fail "Both portals are in the same portal group."
    previous=$group name=tpg${group#*_}
    [ "$(< $group/enable)" = 1 ] || fail "$name is disabled."
    for node in node1 node2 node3; do
        for lun in 0 1 2; do
            mapped=$group/acls/$iqn:$node/lun_$lun
            paths=("$mapped"/*/*/udev_path)
            [[ -n ${paths[0]} && $(< "${paths[0]}") -ef /dev/san/${volumes[lun]} ]] ||
                fail "$name does not offer /dev/san/${volumes[lun]} to $iqn:$node as LUN $lun."
            [ "$(< $mapped/write_protect)" = 0 ] || fail "LUN $lun of $name is read-only for $node."
        done
    done
done
echo "Both portal groups export LUNs 0 to 2."
