#!/bin/bash
# Checks that the node has a disk at both portals for each LUN in the arguments.
for portal in {{storage_ip}} {{storage_backup_ip}}; do
    for lun in "$@"; do
        [ -b /dev/disk/by-path/ip-$portal:3260-iscsi-iqn.2026-11.test.halab:san-lun-$lun ] ||
            { echo "There is no disk for LUN $lun at $portal."; exit 1; }
    done
done
echo "The disks of both portals are present."
