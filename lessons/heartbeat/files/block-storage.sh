#!/bin/bash
# Drops all packets from the storage VM.
nft -f - <<END
table inet halab_drill {
  chain in {
    type filter hook input priority -300
    ip saddr {{storage_ip}} drop
  }
}
END
