# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: redundant-links
title: Bonding and redundant Corosync links
minutes: 40
memory: 768
requires: [three-nodes]
entry:
  - membership: &members { nodes: all, quorate: true }
  - online: &online { nodes: all, dc: true }
  - use: pacemaker/vip-assigned
tasks:
  - id: bond
    title: Bond the two interfaces on the backup network
    syllabus: [lpic/bonding, lpic/bond-modes, lpic/network-persistence]
    timeout: 60
    checks:
      - command: &bonded
          description: bond0 is an active-backup bond that monitors eth2 and eth3
          on: nodes
          run: "{{run check-bond.sh}}"
      - command:
          description: Each node has its backup address on bond0 only, and reaches storage from it
          on: nodes
          run: "{{run check-bond-address.sh}}"
      - command:
          description: systemd-networkd would create the bond again after a reboot
          on: nodes
          run: "{{run check-bond-files.sh}}"
      - command:
          description: After a reboot, bond0 would still test its ports at least once a second
          on: nodes
          run: "{{run check-saved-bond-interval.sh}}"
    hints:
      - systemd-networkd needs a .netdev file that creates the bond, a .network file for its ports, and a .network file for its address.
      - Set Mode=active-backup and MIIMonitorSec, whose default unit is seconds. The file for the ports must sort before 20-eth2.network, and eth2 must give up its address. To change the settings of an existing bond, run `sudo ip link delete bond0` and restart systemd-networkd.
    undo:
      - description: link monitoring on node2
        on: node2
        run: ip link set bond0 type bond miimon 0
        redo: ip link set bond0 type bond miimon 100
      - description: a short monitoring interval on node2 (it is 100 seconds)
        on: node2
        run: ip link set bond0 type bond miimon 100000
        redo: ip link set bond0 type bond miimon 0; ip link set bond0 type bond miimon 100
      - description: the file that creates the bond at boot on node3
        on: node3
        run: mv /etc/systemd/network/10-bond0.netdev /run/
        redo: mv /run/10-bond0.netdev /etc/systemd/network/
      - description: the unit of the saved interval on node1 (100 means seconds)
        on: node1
        run: sed -i 's/^MIIMonitorSec=100ms$/MIIMonitorSec=100/' /etc/systemd/network/10-bond0.netdev
        redo: sed -i 's/^MIIMonitorSec=100$/MIIMonitorSec=100ms/' /etc/systemd/network/10-bond0.netdev && sync

  - id: vlan
    title: Add a VLAN to the bond
    syllabus: [lpic/vlans, lpic/network-persistence]
    timeout: 60
    checks:
      - command:
          description: The nodes reach each other in VLAN 20 on bond0, which systemd-networkd would create at boot
          on: nodes
          run: "{{run check-vlan.sh}}"
    hints:
      - A VLAN interface is another virtual device, so it needs its own .netdev and .network files.
      - Use Kind=vlan and Id=20. systemd-networkd creates the device only if the .network file of bond0 names it in a VLAN= line.
    undo:
      - description: the line that attaches the VLAN at boot on node2
        on: node2
        run: sed -i 's/^VLAN=/#&/' /etc/systemd/network/10-bond0.network
        redo: sed -i 's/^#VLAN=/VLAN=/' /etc/systemd/network/10-bond0.network

  - id: second-link
    title: Give Corosync a second link
    syllabus: [lpic/corosync]
    timeout: 90
    checks:
      - corosync-conf: { nodes: [node1, node2, node3] }
      - command:
          description: corosync.conf lists the backup address of every node
          on: node1
          run: "{{run check-link-addresses.sh}}"
      - command: &both-links
          description: Corosync is connected to both other nodes on both networks
          on: nodes
          run: &count-peers "{{run count-corosync-peers.sh}}"
          matches: 2 on the cluster network, 2 on the backup
      - membership: *members
      - use: traffic-encrypted
      - fencing: { proven: false }
      - use: pacemaker/quorum-enforced
    hints:
      - Each node block in corosync.conf needs a second address, and the file must stay identical on all nodes.
      - Add a ring1_addr with the node's backup address to each block. When all three files are ready, run `corosync-cfgtool -R` on one node.
    undo:
      - description: the link in corosync.conf (only the running Corosync has it)
        on: nodes
        run: sed -i 's/ring1_addr/#&/' /etc/corosync/corosync.conf
        redo: sed -i 's/#ring1_addr/ring1_addr/' /etc/corosync/corosync.conf
      - description: an open firewall port for the link on node3
        on: node3
        run: |
          iptables -A INPUT -p udp --dport 5406 -j DROP
          for _ in {1..30}; do ! corosync-cfgtool -s | grep -q disconnected || break; sleep 1; done
        redo: iptables -D INPUT -p udp --dport 5406 -j DROP
      - description: a secret key (everyone on node2 can read it)
        on: node2
        run: chmod 444 /etc/corosync/authkey
        redo: chmod 400 /etc/corosync/authkey
      - description: fencing and the quorum policy
        on: node1
        run: "{{run disable-fencing-and-quorum.sh}}"
        redo: configuration
drills:
  - id: first-port
    title: Pull the first cable of a bond
    question:
      text: What happens to node1's Corosync link on the backup network?
      choices:
        - It is connected over eth3
        - It is down until the cable is back
        - It is down until you reload Corosync
      answer: It is connected over eth3
    fault: { kind: unplug, on: node1, link: eth2 }
    outage: &brief { ping: "{{node1_backup_ip}}", from: storage, maxSeconds: 10 }
    then:
      - command:
          description: The bond on node1 uses eth3
          on: node1
          run: &active-port echo "The active port is $(< /sys/class/net/bond0/bonding/active_slave)."
          matches: is eth3
      - command: *both-links
    hold: 10
    after:
      - command: *bonded
  - id: second-port
    title: Pull the second cable of a bond
    question:
      text: The cable of eth2 is back in place. Where does the bond's traffic go now?
      choices:
        - Nowhere, until you enable eth2 again
        - Through eth1, on the cluster network
        - Through eth2, without any command
      answer: Through eth2, without any command
    fault: { kind: unplug, on: node1, link: eth3 }
    outage: *brief
    then:
      - command: { description: The bond on node1 uses eth2, on: node1, run: *active-port, matches: is eth2 }
      - command: *both-links
    hold: 10
    after:
      - command: *bonded
  - id: cluster-cable
    title: Pull the active node's cable to the cluster network
    question:
      text: What happens to the service while the cable is out?
      choices:
        - It moves after the node has been fenced
        - It stays unreachable for the client
        - It moves, and no node is fenced
        - It answers over the backup network
      answer: It stays unreachable for the client
    active: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
    fault: { kind: unplug, on: "{{active}}", link: eth1 }
    outage: { ping: "{{vip}}", from: storage, persists: true }
    timeout: 90
    then:
      - command:
          description: One node reaches the others on the backup network only
          on: one-node
          run: *count-peers
          matches: 0 on the cluster network, 2 on the backup
      - membership: *members
    # The hold time exceeds the token and consensus timeouts together.
    hold: 30
    after:
      - command: *both-links
      - online: *online
      - use: pacemaker/vip-assigned
coldStart:
  tasks: [bond, vlan, second-link]
  client: { ping: "{{storage_backup_ip}}", from: nodes }
takeaways:
  - A bond protects all traffic on one network against the failure of a cable or an interface. It needs link monitoring.
  - A second Corosync link protects the membership against the failure of a whole network. It carries no client traffic.
  - A VLAN separates traffic, but fails together with the cables that carry it.
  - Redundancy hides the first failure, so you must monitor each port and each link.
manPages: ["systemd.netdev(5)", "systemd.network(5)", "networkctl(1)", "corosync.conf(5)", "corosync-cfgtool(8)"]
