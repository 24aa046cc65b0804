#!/bin/bash
# Prints how many nodes Corosync reaches on each network.
corosync-cfgtool -n | awk '/ enabled connected/ {
        cluster += /->({{node1_ip}}|{{node2_ip}}|{{node3_ip}})\)/
        backup += /->({{node1_backup_ip}}|{{node2_backup_ip}}|{{node3_backup_ip}})\)/
    } END { print "Peers: " cluster + 0 " on the cluster network, " backup + 0 " on the backup network." }'
