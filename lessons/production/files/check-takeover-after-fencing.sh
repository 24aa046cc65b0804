#!/bin/bash
# Checks that this node has the virtual IP address, and has seen its last lost peer fenced.
ip -brief address | grep -qF ' {{vip}}/' || { echo "This node does not have the address."; exit 1; }
journalctl --boot --output cat --identifier pacemaker-controld |
    grep -e 'state is now lost' -e 'was terminated' | tail -n 1 |
    grep -o 'Peer .* was terminated .* by [^ ]*' || { echo "This node has seen no fencing since it last lost a peer."; exit 1; }
