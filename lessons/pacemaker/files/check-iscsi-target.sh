# Fails unless tgtd exports the disks in the arguments to the two nodes, and to nobody else.
targets=$(tgtadm --lld iscsi --op show --mode target 2>&1) ||
    { echo "tgtd does not answer: ${targets##*: }"; exit 1; }
for disk; do
    grep -q "Backing store path: $disk\$" <<< "$targets" || { echo "No LUN is backed by $disk."; exit 1; }
done
clients=$(sed -n '/ACL information/,/^Target/p' <<< "$targets" | grep -v -e ACL -e ^Target | sed 's|/32$||' | sort -u | xargs)
[ "$clients" = '{{node1_ip}} {{node2_ip}}' ] ||
    { echo "The target admits ${clients:-nobody} instead of only the two nodes."; exit 1; }
echo "The target exports the disks to the two nodes."
