#!/bin/bash
# Asks the kernel for the mode, the monitoring interval and the ports of bond0.
fail() { echo "$1"; exit 1; }
cd /sys/class/net/bond0/bonding 2> /dev/null || fail "There is no bond named bond0."
read -r mode _ < ./mode
[ "$mode" = active-backup ] || fail "The mode of bond0 is $mode."
# The kernel allows only one kind of monitoring at a time.
interval_ms=$(($(< miimon) + $(< arp_interval)))
((interval_ms > 0)) || fail "bond0 does not monitor its ports."
((interval_ms <= 1000)) || fail "bond0 tests its ports only every $interval_ms ms, but must do so at least once a second."
for port in eth2 eth3; do
    [ -e ../lower_$port ] || fail "$port is not a port of bond0."
    [ "$(< ../lower_$port/bonding_slave/mii_status)" = up ] || fail "$port is down."
done
echo "Both ports are up."
