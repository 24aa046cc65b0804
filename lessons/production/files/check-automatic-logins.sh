#!/bin/bash
# Checks that open-iscsi would log in to both portals.
for portal in {{storage_ip}} {{storage_backup_ip}}; do
    record=$(iscsiadm --mode node --targetname iqn.2026-11.test.halab:san --portal $portal 2>&1)
    [[ $record == *".startup = automatic"* ]] || { echo "The login to $portal is not automatic."; exit 1; }
    [[ $record != *"leading_login = Yes"* ]] || { echo "node.leading_login limits the node to one login."; exit 1; }
done
echo "Both logins are automatic."
