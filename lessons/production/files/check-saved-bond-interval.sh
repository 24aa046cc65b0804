#!/bin/bash
# Checks that the .netdev file of bond0 and its drop-in files set an interval of at most a second.
fail() { echo "$1"; exit 1; }
file=$(grep -lsE '^\s*Name\s*=\s*bond0\s*$' /etc/systemd/network/*.netdev | head -n 1)
[ -n "$file" ] || fail "No .netdev file in /etc defines bond0."
# The last value of a key applies. Its default unit is seconds.
interval_ms=$(cat "$file" "$file".d/*.conf 2> /dev/null | awk -F = '
    { gsub(/[ \t]/, "") }
    $1 == "MIIMonitorSec" || $1 == "ARPIntervalSec" {
        ms[$1] = $2 * ($2 ~ /us/ ? 0.001 : $2 ~ /ms/ ? 1 : $2 ~ /m/ ? 60000 : 1000)
    }
    END { print int(ms["MIIMonitorSec"] ? ms["MIIMonitorSec"] : ms["ARPIntervalSec"]) }')
((interval_ms > 0)) || fail "The .netdev file of bond0 sets no monitoring interval."
((interval_ms <= 1000)) || fail "After a reboot, bond0 would test its ports only every $interval_ms ms."
echo "The saved interval is $interval_ms ms."
