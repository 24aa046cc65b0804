#!/bin/bash
# Drops the TCP and UDP packets to a port, except those to a loopback address or from the host.
#
# Inputs:
#   table  the name of the nftables table to create
#   port   the port number
: "${table:?}" "${port:?}"

nft -f - << END
table inet $table {
  chain input {
    type filter hook input priority -300
    ip daddr 127.0.0.0/8 return
    ip6 daddr ::1 return
    iifname != eth0 meta l4proto { tcp, udp } th dport $port counter drop
  }
}
END
