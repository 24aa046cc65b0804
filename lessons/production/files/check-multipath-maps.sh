#!/bin/bash
# Asks multipathd whether each map has a working path at both portals.
paths=$(multipathd show paths raw format '<%m %d %t %T>') || { echo "multipathd does not respond."; exit 1; }
names=(sbd data reserved)
for lun in 0 1 2; do
    name=${names[lun]}
    [ -b /dev/mapper/$name ] || { echo "/dev/mapper/$name does not exist."; exit 1; }
    for portal in {{storage_ip}} {{storage_backup_ip}}; do
        for disk in /dev/sd*; do
            [[ $disk -ef /dev/disk/by-path/ip-$portal:3260-iscsi-iqn.2026-11.test.halab:san-lun-$lun &&
                $paths == *"<$name ${disk##*/} active ready>"* ]] && continue 2
        done
        echo "/dev/mapper/$name has no working path to LUN $lun at $portal."
        exit 1
    done
done
echo "All six paths are active."
