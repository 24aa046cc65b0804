# Succeeds if the local fencer has only the device fence-PEER, and that device lists only the peer.
self=$(uname -n) peer=node1
[ "$self" != node1 ] || peer=node2
registered=$(stonith_admin --list-registered) || { echo "The fencer does not respond."; exit 1; }
# The other line of the output counts the devices.
devices=$(awk 'NF == 1 { print $1 }' <<< "$registered" | paste -sd ' ')
[ "$devices" = "fence-$peer" ] ||
    { echo "$self must be able to use only fence-$peer, but it can use: ${devices:-no device}."; exit 1; }
targets=$(cibadmin --query --xpath "//primitive[@id='fence-$peer']//nvpair[@name='pcmk_host_map' or @name='pcmk_host_list']" 2> /dev/null)
[[ $targets == *"$peer"* && ! $targets =~ [\"\ ,\;]${self}[\"\ ,\;:=] ]] ||
    { echo "fence-$peer is not limited to $peer."; exit 1; }
echo "$self can use only fence-$peer."
