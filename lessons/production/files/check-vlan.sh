#!/bin/bash
# Checks that systemd-networkd configures VLAN 20, and that the next node responds in it.
fail() { echo "$1"; exit 1; }
vlan=$(awk -F ' *[|] *' '$2 == 20 && $3 == "bond0" { print $1 }' /proc/net/vlan/config 2> /dev/null)
[ -n "$vlan" ] || fail "bond0 has no VLAN with the ID 20."
number=${HOSTNAME#node}
{{run has-networkd-setting.sh}} netdev "$vlan" Id '20\s*$' || fail "No .netdev file in /etc defines $vlan with the ID 20."
{{run has-networkd-setting.sh}} network bond0 VLAN "$vlan\s*$" || fail "bond0 uses no .network file in /etc that sets VLAN=$vlan."
{{run has-networkd-setting.sh}} network "$vlan" Address "198.51.100.$number/24" || fail "$vlan uses no .network file in /etc that sets 198.51.100.$number/24."
peer=198.51.100.$((number % 3 + 1))
ping -c 1 -W 2 -I "$vlan" $peer &> /dev/null || fail "$peer does not respond on $vlan."
echo "The next node responds on $vlan."
