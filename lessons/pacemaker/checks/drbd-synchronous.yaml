check:
  command:
    description: DRBD replicates synchronously, with protocol C
    on: nodes
    run: |
      protocol=$(grep -soP '^ *0: .* ds:\S+ \K[ABC]' /proc/drbd) || { echo "/dev/drbd0 has no replication link."; exit 1; }
      echo "/dev/drbd0 uses protocol $protocol."
    matches: protocol C
