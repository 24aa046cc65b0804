#!/bin/bash
# Checks that root has a pcsd token for every node.
for node in node1 node2 node3; do
    grep -qs "\"$node\" *:" /var/lib/pcsd/known-hosts ||
        { echo "/var/lib/pcsd/known-hosts has no entry for $node."; exit 1; }
done
echo "/var/lib/pcsd/known-hosts lists all three nodes."
