#!/bin/bash
# Prints this node's DRBD role, and whether a firewall rule rejects or drops packets for the port of r0.
port=$(drbdadm dump r0 | grep -m 1 -oP '^\s*address\s.*:\K\d+') || { echo "drbdadm finds no port for r0."; exit 1; }
role=$(drbdadm role r0)
if { iptables-save; nft list ruleset; } 2> /dev/null | grep -w "$port" | grep -qiwE 'reject|drop'; then
    echo "The role is ${role%/*}, and a rule blocks port $port."
else
    echo "The role is ${role%/*}, and no rule blocks port $port."
fi
