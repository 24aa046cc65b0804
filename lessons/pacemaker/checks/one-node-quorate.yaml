check:
  command:
    description: Exactly one node has quorum
    on: one-node
    run: |
      corosync-quorumtool -s 2>&1 | awk '$1 == "Nodes:" { nodes = $2 } $1 == "Quorate:" { quorate = $2 }
          END { print "It sees " nodes + 0 " of 2 nodes, with quorum: " (quorate == "" ? "No" : quorate) }'
    matches: "sees 1 of 2 nodes, with quorum: Yes"
