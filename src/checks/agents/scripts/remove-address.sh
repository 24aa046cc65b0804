#!/bin/sh
# Removes an IPv4 address from every interface that has it, whatever its prefix length.
#
# Inputs:
#   ip  the address, without a prefix length

ip -o address show to "${ip?}/32" | while read -r _ device _ address _; do
  ip address del "$address" dev "$device"
done
