#!/bin/bash
# Checks that files in /etc/systemd/network define the bond.
fail() { echo "$1"; exit 1; }
declare -A addresses=([node1]={{node1_backup_ip}} [node2]={{node2_backup_ip}} [node3]={{node3_backup_ip}})
{{run has-networkd-setting.sh}} netdev bond0 Mode 'active-backup\s*$' || fail "No .netdev file in /etc defines bond0 as active-backup."
{{run has-networkd-setting.sh}} netdev bond0 '(MIIMonitor|ARPInterval)Sec' '[0.]*[1-9]' || fail "The .netdev file of bond0 sets no monitoring interval."
for port in eth2 eth3; do
    {{run has-networkd-setting.sh}} network $port Bond 'bond0\s*$' || fail "$port uses no .network file in /etc that sets Bond=bond0."
done
{{run has-networkd-setting.sh}} network bond0 Address "${addresses[$HOSTNAME]}/" || fail "bond0 uses no .network file in /etc that sets its address."
echo "The bond is configured in /etc/systemd/network."
