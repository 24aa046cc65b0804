# Makes the firewall drop all traffic to and from the other node.
other={{node1_ip}}
[ "$(uname -n)" != node1 ] || other={{node2_ip}}
iptables -A INPUT -s $other -j DROP
iptables -A OUTPUT -d $other -j DROP
