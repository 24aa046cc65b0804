#!/bin/bash
# Prints the cluster's name and the votes that it needs.
name=$(corosync-cmapctl -g totem.cluster_name)
corosync-quorumtool -s | awk -v name="${name##* }" '
    $1 == "Expected" { expected = $3 } $1 == "Quorum:" { quorum = $2 }
    END { if (quorum) print "The cluster " name " needs " quorum " of " expected " votes." }'
