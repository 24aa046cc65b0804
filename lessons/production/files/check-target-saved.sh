#!/bin/bash
# Compares the running iSCSI target with saveconfig.json.
saved=$(jq -r '.targets[] | .wwn as $target | .tpgs[] | select(.enable and .attributes.generate_node_acls != 1) |
    "\($target)/tpgt_\(.tag)/" + ((.portals[] | "np/\(.ip_address):\(.port)"),
        (.node_acls[] | "acls/\(.node_wwn)/lun_\(.mapped_luns[].index)"))' /etc/rtslib-fb-target/saveconfig.json) || exit 1
cd /sys/kernel/config/target/iscsi || exit 1
for item in iqn.2026-11.test.halab:san/tpgt_*/{np/*,acls/*/lun_*}; do
    [[ $saved == *"$item"* ]] || { echo "saveconfig.json differs from the running target at ${item#*/}."; exit 1; }
done
echo "saveconfig.json has them all."
