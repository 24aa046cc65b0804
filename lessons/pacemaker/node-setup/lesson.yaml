# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: node-setup
title: Host names and virtual IP addresses
minutes: 20
machines: 2
requires: []
entry: []
tasks:
  - id: names
    title: Add every VM's host name to /etc/hosts
    wait: false
    checks:
      - hosts: { name: node1, ip: "{{node1_ip}}", on: all }
      - hosts: { name: node2, ip: "{{node2_ip}}", on: all }
      - hosts: { name: storage, ip: "{{storage_ip}}", on: all }
        machines: 3
    hints:
      - The lab has no DNS server. Which file does the resolver read before it queries DNS? See `man 5 hosts`.
      - Each line in /etc/hosts has an address, white space and a name. Every VM needs a line for every VM, including itself. Use the addresses on {{device}}. Each name may have only one address. Remove any older lines with these names, for example with `sudo nano /etc/hosts`.
    undo:
      - description: the entry for node1 on node2
        on: node2
        run: |
          cp /etc/hosts /run/halab-kept
          sed -i '/[[:space:]]node1$/d' /etc/hosts
        redo: cp /run/halab-kept /etc/hosts
      - description: an unambiguous address for node2 (its management address is listed too)
        on: node1
        run: |
          echo '10.0.2.15  node2' >> /etc/hosts
        redo: |
          sed -i '/^10.0.2.15  node2$/d' /etc/hosts

  - id: virtual-name
    title: Add a virtual host name for the service
    wait: false
    checks:
      - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
      - hosts: { name: node1, ip: "{{node1_ip}}", on: all }
      - hosts: { name: node2, ip: "{{node2_ip}}", on: all }
    hints:
      - Use the same file as in the previous task. No VM has this address yet.
      - Add one more line to /etc/hosts on every VM, with the address {{vip}}.
    undo:
      - description: a separate address for the service (the name resolves to node1)
        on: node2
        run: |
          cp /etc/hosts /run/halab-kept
          sed -i 's/^.*[[:space:]]{{vname}}$/{{node1_ip}}  {{vname}}/' /etc/hosts
        redo: cp /run/halab-kept /etc/hosts

  - id: by-hand
    title: Add the virtual IP address to node1 by hand
    exercise: true
    checks:
      - address: { ip: "{{vip}}", on: node1, managed: false }
    hints:
      - A network interface can have more than one address. You add one with the ip command. See ip-address(8).
      - On node1, add {{vip}}/{{prefix}} to the interface {{device}}, and keep the existing address. If you added it to another VM by mistake, remove it there with the same command, using del instead of add.

  - id: move-by-hand
    title: Move the virtual IP address to node2 by hand
    exercise: true
    checks:
      - address: { ip: "{{vip}}", on: node2, managed: false }
      - command:
          description: No client has an outdated ARP cache entry for {{vip}}
          run: |
            read_mac() { ip neighbour show "$1" | sed -n 's/.* lladdr \([^ ]*\).*/\1/p'; }
            cached=$(read_mac {{vip}})
            # node2 delivers packets for its own address without asking its cache.
            if [ -n "$cached" ] && [ "$(hostname)" != node2 ]; then
                # The ping puts the MAC address of node2 into the cache.
                ping -c 1 -W 2 {{node2_ip}} > /dev/null
                if [ "$cached" != "$(read_mac {{node2_ip}})" ]; then
                    echo "Packets for {{vip}} go to $cached, not to node2. Send a gratuitous ARP from node2."
                    exit 1
                fi
            fi
            echo 'No outdated entry'
          on: all
    hints:
      - The order of the steps matters. The address must never be on both nodes at once.
      - Remove the address from node1 (ip address del) and add it to node2. Then send a gratuitous ARP from node2.
    undo:
      - description: the gratuitous ARP (a client has an outdated entry)
        on: node1
        run: ip neighbour replace {{vip}} lladdr 02:00:00:00:00:01 dev {{device}} nud permanent
        redo: ip neighbour delete {{vip}} dev {{device}}
      - description: the removal of the address from node1
        on: node1
        run: ip address add {{vip}}/{{prefix}} dev {{device}}
        redo: ip address delete {{vip}}/{{prefix}} dev {{device}}

  - id: clean-up
    title: Remove the virtual IP address
    exercise: true
    checks:
      - address: { ip: "{{vip}}", on: nowhere }
    hints:
      - Which VM has the address now? Run `ip -brief address` on each VM to find out.
      - Use the same delete command as in the previous task. This time, do not add the address anywhere else.
    undo:
      - description: the removal of the address (node1 has it again)
        on: node1
        run: |
          ip address add {{vip}}/{{prefix}} dev {{device}}
        redo: |
          ip address delete {{vip}}/{{prefix}} dev {{device}}
takeaways:
  - A node's physical host name and static IP address never move. A service's virtual IP address moves to the active node.
  - A node that takes over an address must send a gratuitous ARP, because clients cache the old MAC address.
  - A virtual IP address must never be on two nodes at once. Guaranteeing that is the hard part of high availability.
manPages: ["ip-address(8)", "ip-neighbour(8)", "arping(8)", "getent(1)"]
