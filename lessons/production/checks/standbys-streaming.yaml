check:
  command:
    description: The primary streams its WAL to both other nodes
    on: one-node
    run: "{{run describe-replication.sh}}"
    matches: streams to node\d and node\d
