#!/bin/bash
# Checks that this node has the virtual IP address, and has reported the start of a resource.
fail() { echo "$1"; exit 1; }
log=/var/log/cluster-events.log
[ -n "$(ip -oneline address show to {{vip}})" ] || fail "This node does not have the address."
grep -qs "Sending resource alert via .* to $log" /var/log/pacemaker/pacemaker.log ||
    fail "pacemaker.log shows no resource alert for this recipient."
grep -sw -m 1 start $log || fail "$log reports no start."
