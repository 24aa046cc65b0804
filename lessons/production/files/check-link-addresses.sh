#!/bin/bash
# Checks that corosync.conf has the backup address of every node.
listed=$(sed -nE 's/^\s*ring[0-7]_addr\s*:\s*//p' /etc/corosync/corosync.conf | xargs -r getent ahostsv4)
for address in {{node1_backup_ip}} {{node2_backup_ip}} {{node3_backup_ip}}; do
    [[ $listed == *"$address "* ]] || { echo "No link in the file uses $address."; exit 1; }
done
echo "The file lists all three addresses."
