#!/bin/bash
# Checks that any two nodes have a majority of the votes in corosync.conf.
awk -F '[: \t]+' '
    { sub(/^[ \t]+/, "") }
    /^node[ \t]*[{]/ { votes[++count] = 1 }
    $1 == "quorum_votes" { votes[count] = $2 }
    END {
        for (node in votes) { total += votes[node]; if (votes[node] > most) most = votes[node] }
        print count " nodes have " total " votes, and one of them has " most "."
        exit count != 3 || 2 * most >= total
    }' /etc/corosync/corosync.conf
