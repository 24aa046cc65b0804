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
  - address: &address { ip: "{{vip}}", on: one-node, managed: true }
tasks:
  - id: bond
    title: Bond the two interfaces on the backup network
    syllabus: [lpic/bonding, lpic/bond-modes, lpic/network-persistence]
    timeout: 60
    checks:
      - command: &bonded
          description: bond0 is an active-backup bond that monitors eth2 and eth3
          on: nodes
          run: |
            fail() { echo "$1"; exit 1; }
            cd /sys/class/net/bond0/bonding 2> /dev/null || fail "There is no bond named bond0."
            read -r mode _ < ./mode
            [ "$mode" = active-backup ] || fail "The mode of bond0 is $mode."
            (( $(< miimon) + $(< arp_interval) > 0 )) || fail "bond0 does not monitor its ports."
            for port in eth2 eth3; do
                [ -e ../lower_$port ] || fail "$port is not a port of bond0."
                [ "$(< ../lower_$port/bonding_slave/mii_status)" = up ] || fail "$port is down."
            done
            echo "Both ports are up."
      - command:
          description: Each node has its backup address on bond0 only, and reaches storage from it
          on: nodes
          run: |
            fail() { echo "$1"; exit 1; }
            declare -A addresses=([node1]={{node1_backup_ip}} [node2]={{node2_backup_ip}} [node3]={{node3_backup_ip}})
            address=${addresses[$HOSTNAME]}
            devices=$(ip -oneline address show to "$address" | awk '{ printf "%s%s", (NR > 1 ? " and " : ""), $2 }')
            [ "$devices" = bond0 ] || fail "$address is on ${devices:-no interface}."
            [[ $(ip route get {{storage_backup_ip}}) == *" dev bond0 "* ]] || fail "The route to {{storage_backup_ip}} does not use bond0."
            ping -c 1 -W 2 {{storage_backup_ip}} > /dev/null || fail "{{storage_backup_ip}} does not respond."
            echo "storage responds through bond0."
      - command:
          description: systemd-networkd would create the bond again after a reboot
          on: nodes
          run: |
            fail() { echo "$1"; exit 1; }
            # The arguments are a file or a device, a key, and a pattern for the value.
            file_sets() { [[ $1 == /etc/* && -f $1 ]] && grep -qsE "^\s*$2\s*=\s*$3" "$1" "$1".d/*.conf; }
            netdev_sets() { file_sets "$(grep -lsE "^\s*Name\s*=\s*$1\s*$" /etc/systemd/network/*.netdev | head -n 1)" "$2" "$3"; }
            network_sets() { file_sets "$(sed -n 's/^NETWORK_FILE=//p' "/run/systemd/netif/links/$(< "/sys/class/net/$1/ifindex")")" "$2" "$3"; } 2> /dev/null
            declare -A addresses=([node1]={{node1_backup_ip}} [node2]={{node2_backup_ip}} [node3]={{node3_backup_ip}})
            netdev_sets bond0 Mode 'active-backup\s*$' || fail "No .netdev file in /etc defines bond0 as active-backup."
            netdev_sets bond0 '(MIIMonitor|ARPInterval)Sec' '[0.]*[1-9]' || fail "The .netdev file of bond0 sets no monitoring interval."
            for port in eth2 eth3; do
                network_sets $port Bond 'bond0\s*$' || fail "$port uses no .network file in /etc that sets Bond=bond0."
            done
            network_sets bond0 Address "${addresses[$HOSTNAME]}/" || fail "bond0 uses no .network file in /etc that sets its address."
            echo "The bond is configured in /etc/systemd/network."
    hints:
      - systemd-networkd needs a .netdev file that creates the bond, a .network file for its ports, and a .network file for its address.
      - Set Mode=active-backup and MIIMonitorSec. The file for the ports must sort before 20-eth2.network, and eth2 must give up its address. To change the mode of an existing bond, run `sudo ip link delete bond0` and restart systemd-networkd.
      - |
        On all three nodes:

        ```text on=nodes
        $ sudo tee /etc/systemd/network/10-bond0.netdev <<END
        [NetDev]
        Name=bond0
        Kind=bond
        [Bond]
        Mode=active-backup
        MIIMonitorSec=100ms
        END
        $ sudo tee /etc/systemd/network/10-ports.network <<END
        [Match]
        Name=eth2 eth3
        [Network]
        Bond=bond0
        END
        $ sed s/eth2/bond0/ /etc/systemd/network/20-eth2.network |
            sudo tee /etc/systemd/network/10-bond0.network
        $ sudo networkctl reload
        $ sudo ip address flush dev eth2
        ```
    solution:
      common:
        - on: nodes
          run: |
            cd /etc/systemd/network
            declare -A addresses=([node1]={{node1_backup_ip}} [node2]={{node2_backup_ip}} [node3]={{node3_backup_ip}})
            printf '%s\n' '[NetDev]' Name=bond0 Kind=bond '[Bond]' Mode=active-backup MIIMonitorSec=100ms > 10-bond0.netdev
            printf '%s\n' '[Match]' 'Name=eth2 eth3' '[Network]' Bond=bond0 > 10-ports.network
            printf '%s\n' '[Match]' Name=bond0 '[Network]' "Address=${addresses[$HOSTNAME]}/{{prefix}}" \
                LinkLocalAddressing=no IPv6AcceptRA=no ConfigureWithoutCarrier=yes IgnoreCarrierLoss=yes KeepConfiguration=yes > 10-bond0.network
            if [ -e /sys/class/net/bond0 ]; then
                # The kernel cannot change the mode of an earlier attempt while it has ports.
                ip link delete bond0
                systemctl restart systemd-networkd
            else
                networkctl reload
            fi
            ip address flush dev eth2
    undo:
      - description: link monitoring on node2
        on: node2
        run: ip link set bond0 type bond miimon 0
        redo: ip link set bond0 type bond miimon 100
      - description: the file that creates the bond at boot on node3
        on: node3
        run: mv /etc/systemd/network/10-bond0.netdev /run/
        redo: mv /run/10-bond0.netdev /etc/systemd/network/

  - id: vlan
    title: Add a VLAN to the bond
    syllabus: [lpic/vlans, lpic/network-persistence]
    timeout: 60
    checks:
      - command:
          description: The nodes reach each other in VLAN 20 on bond0, which systemd-networkd would create at boot
          on: nodes
          run: |
            fail() { echo "$1"; exit 1; }
            # The arguments are a file or a device, a key, and a pattern for the value.
            file_sets() { [[ $1 == /etc/* && -f $1 ]] && grep -qsE "^\s*$2\s*=\s*$3" "$1" "$1".d/*.conf; }
            netdev_sets() { file_sets "$(grep -lsE "^\s*Name\s*=\s*$1\s*$" /etc/systemd/network/*.netdev | head -n 1)" "$2" "$3"; }
            network_sets() { file_sets "$(sed -n 's/^NETWORK_FILE=//p' "/run/systemd/netif/links/$(< "/sys/class/net/$1/ifindex")")" "$2" "$3"; } 2> /dev/null
            vlan=$(awk -F ' *[|] *' '$2 == 20 && $3 == "bond0" { print $1 }' /proc/net/vlan/config 2> /dev/null)
            [ -n "$vlan" ] || fail "bond0 has no VLAN with the ID 20."
            number=${HOSTNAME#node}
            netdev_sets "$vlan" Id '20\s*$' || fail "No .netdev file in /etc defines $vlan with the ID 20."
            network_sets bond0 VLAN "$vlan\s*$" || fail "bond0 uses no .network file in /etc that sets VLAN=$vlan."
            network_sets "$vlan" Address "198.51.100.$number/24" || fail "$vlan uses no .network file in /etc that sets 198.51.100.$number/24."
            peer=198.51.100.$((number % 3 + 1))
            ping -c 1 -W 2 -I "$vlan" $peer &> /dev/null || fail "$peer does not respond on $vlan."
            echo "The next node responds on $vlan."
    hints:
      - A VLAN interface is another virtual device, so it needs its own .netdev and .network files.
      - Use Kind=vlan and Id=20. systemd-networkd creates the device only if the .network file of bond0 names it in a VLAN= line.
      - |
        On all three nodes:

        ```text on=nodes
        $ sudo tee /etc/systemd/network/10-vlan20.netdev <<END
        [NetDev]
        Name=bond0.20
        Kind=vlan
        [VLAN]
        Id=20
        END
        $ sudo tee /etc/systemd/network/10-vlan20.network <<END
        [Match]
        Name=bond0.20
        [Network]
        Address=198.51.100.${HOSTNAME#node}/24
        END
        $ sudo sed -i '/^\[Network\]/a VLAN=bond0.20' \
            /etc/systemd/network/10-bond0.network
        $ sudo networkctl reload
        ```
    solution:
      common:
        - on: nodes
          run: |
            cd /etc/systemd/network
            printf '%s\n' '[NetDev]' Name=bond0.20 Kind=vlan '[VLAN]' Id=20 > 10-vlan20.netdev
            printf '%s\n' '[Match]' Name=bond0.20 '[Network]' "Address=198.51.100.${HOSTNAME#node}/24" > 10-vlan20.network
            file=$(sed -n 's/^NETWORK_FILE=//p' "/run/systemd/netif/links/$(< /sys/class/net/bond0/ifindex)")
            grep -qx VLAN=bond0.20 "$file" || sed -i '/^\[Network\]/a VLAN=bond0.20' "$file"
            networkctl reload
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
          run: |
            listed=$(sed -nE 's/^\s*ring[0-7]_addr\s*:\s*//p' /etc/corosync/corosync.conf | xargs -r getent ahostsv4)
            for address in {{node1_backup_ip}} {{node2_backup_ip}} {{node3_backup_ip}}; do
                [[ $listed == *"$address "* ]] || { echo "No link in the file uses $address."; exit 1; }
            done
            echo "The file lists all three addresses."
      - command: &both-links
          description: Corosync is connected to both other nodes on both networks
          on: nodes
          run: &count-peers |
            corosync-cfgtool -n | awk '/ enabled connected/ {
                    cluster += /->({{node1_ip}}|{{node2_ip}}|{{node3_ip}})\)/
                    backup += /->({{node1_backup_ip}}|{{node2_backup_ip}}|{{node3_backup_ip}})\)/
                } END { print "Peers: " cluster + 0 " on the cluster network, " backup + 0 " on the backup network." }'
          matches: 2 on the cluster network, 2 on the backup
      - membership: *members
    hints:
      - Each node block in corosync.conf needs a second address, and the file must stay identical on all nodes.
      - Add a ring1_addr with the node's backup address to each block. When all three files are ready, run `corosync-cfgtool -R` on one node.
      - |
        On all three nodes:

        ```text on=nodes
        $ sudo sed -i \
            -e '/name: node1/i\        ring1_addr: {{node1_backup_ip}}' \
            -e '/name: node2/i\        ring1_addr: {{node2_backup_ip}}' \
            -e '/name: node3/i\        ring1_addr: {{node3_backup_ip}}' \
            /etc/corosync/corosync.conf
        ```

        Then on one node:

        ```
        node1$ sudo corosync-cfgtool -R
        node1$ sudo corosync-cfgtool -s
        ...
        LINK ID 1 udp
                addr    = {{node1_backup_ip}}
                status:
                        nodeid:          1:     localhost
                        nodeid:          2:     connected
                        nodeid:          3:     connected
        ```
    solution:
      common:
        - on: nodes
          run: |
            sed -i -e '/ring1_addr/d' \
                -e '/name: node1/i\        ring1_addr: {{node1_backup_ip}}' \
                -e '/name: node2/i\        ring1_addr: {{node2_backup_ip}}' \
                -e '/name: node3/i\        ring1_addr: {{node3_backup_ip}}' \
                /etc/corosync/corosync.conf
        - on: node1
          run: corosync-cfgtool -R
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
drills:
  - id: first-port
    title: Pull the first cable of a bond
    fault: { kind: unplug, on: node1, link: eth2 }
    outage: &brief { ping: "{{node1_backup_ip}}", from: storage, maxSeconds: 10 }
    then:
      - command:
          description: The bond on node1 uses eth3
          on: node1
          run: &active-port cat /sys/class/net/bond0/bonding/active_slave
          matches: ^eth3
      - command: *both-links
    hold: 10
    after:
      - command: *bonded
  - id: second-port
    title: Pull the second cable of a bond
    fault: { kind: unplug, on: node1, link: eth3 }
    outage: *brief
    then:
      - command: { description: The bond on node1 uses eth2, on: node1, run: *active-port, matches: ^eth2 }
      - command: *both-links
    hold: 10
    after:
      - command: *bonded
  - id: cluster-cable
    title: Pull the active node's cable to the cluster network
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
      - address: *address
takeaways:
  - A bond protects all traffic on one network against the failure of a cable or an interface. It needs link monitoring.
  - A second Corosync link protects the membership against the failure of a whole network. It carries no client traffic.
  - A VLAN separates traffic, but fails together with the cables that carry it.
  - Redundancy hides the first failure, so you must monitor each port and each link.
manPages: ["systemd.netdev(5)", "systemd.network(5)", "networkctl(1)", "corosync.conf(5)", "corosync-cfgtool(8)"]
