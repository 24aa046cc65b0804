#!/bin/bash
# Drops packets between this node and the other nodes. The other nodes may use virtual addresses, so
# the rules list the machines to spare.
#
# Inputs:
#   table   the name of the nftables table to create
#   match   an nftables expression that selects the packets, or empty
#   spared  the addresses of the machines that are not nodes, each followed by a comma
: "${table:?}" "${match?}" "${spared?}"

# The kernel sends IGMP and ICMPv6 by itself, so they would count as an effect of the fault.
nft -f - << END
table inet $table {
  chain peers {
    ip saddr { $spared 127.0.0.1 } return
    ip daddr { $spared 127.0.0.1 } return
    meta l4proto { igmp, ipv6-icmp } return
    $match counter drop
  }
  chain input { type filter hook input priority -300; iifname != { lo, eth0 } jump peers; }
  chain output { type filter hook output priority -300; oifname != { lo, eth0 } jump peers; }
}
END
