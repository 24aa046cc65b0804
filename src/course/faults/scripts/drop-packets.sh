#!/bin/bash
# Drops the packets of the cluster network with nftables.
#
# Inputs:
#   device      the cluster network's device
#   table       the family and name of the nftables table to create
#   directions  "in", "out" or "in out"
: "${device:?}" "${table:?}" "${directions:?}"

chains=
for direction in $directions; do
  case $direction in
    in) rule="type filter hook input priority -300; iifname \"$device\" drop;" ;;
    out) rule="type filter hook output priority -300; oifname \"$device\" drop;" ;;
  esac
  chains+="  chain $direction { $rule }"$'\n'
done
nft -f - <<END
table $table {
$chains}
END
