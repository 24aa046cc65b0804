#!/bin/bash
# Drops the packets of network interfaces with nftables.
#
# Inputs:
#   devices     the interfaces, separated by spaces
#   table       the name of the nftables tables to create
#   directions  "in", "out" or "in out"
: "${devices:?}" "${table:?}" "${directions:?}"

for device in $devices; do
  # The inet hooks see a bond or bridge instead of its ports. Only the netdev hooks see a port.
  if [ -e "/sys/class/net/$device/master" ]; then family=netdev; else family=inet; fi
  echo "table $family $table {"
  for direction in $directions; do
    case $family-$direction in
      inet-in) rule="hook input priority -300; iifname \"$device\" drop;" ;;
      inet-out) rule="hook output priority -300; oifname \"$device\" drop;" ;;
      netdev-in) rule="hook ingress device \"$device\" priority -300; drop;" ;;
      netdev-out) rule="hook egress device \"$device\" priority -300; drop;" ;;
    esac
    echo "  chain ${direction}_$device { type filter $rule }"
  done
  echo '}'
done | nft -f -
