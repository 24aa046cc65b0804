#!/bin/bash
# Succeeds if the files that this machine reads at boot contain {{vip2}} and both ARP settings.
fail() { echo "$1"; exit 1; }
settings=$(/lib/systemd/systemd-sysctl --cat-config | tr / .)
# The kernel uses the higher of the values for "all" and for the interface.
read_setting() {
    sed -nE "s/^\s*-?net\.ipv4\.conf\.(all|default|\*|{{device}})\.$1\s*=\s*([0-9]+).*/\2/p" <<< "$settings" |
        sort -n | tail -n 1
}

grep -rqs '^[^#]*{{vip2}}' /etc/systemd/network/*.network{,.d} /etc/systemd/system /etc/rc.local /usr/local/{bin,sbin} ||
    fail "No .network file, unit or local script contains {{vip2}}."
[[ $(read_setting arp_ignore) = [12] ]] || fail "No .conf file in /etc/sysctl.d sets arp_ignore to 1 or 2 for {{device}}."
[[ $(read_setting arp_announce) = 2 ]] || fail "No .conf file in /etc/sysctl.d sets arp_announce to 2 for {{device}}."
echo "The address and both ARP settings are saved."
