#!/bin/bash
# Drops the packets of network interfaces with nftables.
#
# Inputs:
#   devices     the interfaces, separated by spaces
#   table       the name of the nftables tables to create
#   directions  "in", "out" or "in out"
#   at_boot     set if the network has not started yet, so that any interface may become a port
: "${devices:?}" "${table:?}" "${directions:?}" "${at_boot=}"

for device in $devices; do
  # The inet hooks see a bond or bridge instead of its ports. Only the netdev hooks see a port.
  family=inet
  if [ -n "$at_boot" ] || [ -e "/sys/class/net/$device/master" ]; then family=netdev; fi
  echo "table $family $table {"
  for direction in $directions; do
    case $family-$direction in
      inet-in) rule="hook input priority -300; iifname \"$device\" counter drop;" ;;
      inet-out) rule="hook output priority -300; oifname \"$device\" counter drop;" ;;
      netdev-in) rule="hook ingress device \"$device\" priority -300; counter drop;" ;;
      netdev-out) rule="hook egress device \"$device\" priority -300; counter drop;" ;;
    esac
    echo "  chain ${direction}_$device { type filter $rule }"
  done
  echo '}'
done | nft -f -
