#!/bin/bash
# Drops the TCP packets between this node and the other nodes. Corosync, Heartbeat and VRRP do not
# use TCP. The other nodes may use virtual addresses, so the rules list the machines to spare.
#
# Inputs:
#   spared  the addresses of the machines that are not nodes, each followed by a comma
: "${spared?}"

nft -f - << END
table ip halab_fault_replication {
  chain input {
    type filter hook input priority -300
    iifname != { lo, eth0 } ip saddr != { $spared 127.0.0.1 } ip protocol tcp drop
  }
  chain output {
    type filter hook output priority -300
    oifname != { lo, eth0 } ip daddr != { $spared 127.0.0.1 } ip protocol tcp drop
  }
}
END
