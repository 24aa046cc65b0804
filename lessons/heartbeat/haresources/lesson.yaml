# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: haresources
title: A virtual IP in haresources
minutes: 20
machines: 2
requires: [heartbeat-setup]
entry:
  - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
  - ha-cf: { nodes: all, auto-failback: true }
  - heartbeat-members: { nodes: all }
tasks:
  - id: haresources
    title: Add the virtual IP address to haresources
    timeout: 90
    checks:
      - haresources: { ip: "{{vip}}", preferred-node: node1 }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
      - failover: {}
    hints:
      - Add the same line to /etc/ha.d/haresources on both nodes. The line starts with the name of the preferred node.
      - "The script is IPaddr2. Its argument follows two colons and consists of the address, prefix length and interface, separated by slashes. Then tell node1 to acquire its resource group."
    undo:
      - description: the resource group in haresources on node2
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/haresources d
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/haresources"
      - description: node1 as the preferred node in haresources on node2
        on: node2
        run: sed -i 's/^node1 /node2 /' /etc/ha.d/haresources
        redo: sed -i 's/^node2 /node1 /' /etc/ha.d/haresources
      - description: the address in haresources (it is up, but Heartbeat does not manage it)
        on: nodes
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/haresources d
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/haresources"
      - description: the address on the node that holds the group (it was moved to node2 by hand)
        on: nodes
        run: "{{run move-address.sh}} node2"
        redo: "{{run move-address.sh}} node1"

  - id: away
    title: Move the address to node2
    timeout: 90
    exercise: true
    checks:
      - address: { ip: "{{vip}}", on: node2, managed: true }
    hints:
      - You do not need to stop Heartbeat. A node can ask its peer to take over its resources.
      - Run hb_standby on the node that should release its resources. The command is in /usr/share/heartbeat, which is not in the PATH.

  - id: back
    title: Move the address back to node1
    timeout: 90
    exercise: true
    checks:
      - address: { ip: "{{vip}}", on: node1, managed: true }
    hints:
      - You already used this command to bring up the address for the first time.
      - Run hb_takeover on the node that should acquire the address. The argument `local` selects the groups for which that node is the preferred node.
drills:
  - id: stopped
    title: Stop Heartbeat on the active node
    question:
      text: The node itself keeps running. What happens to the address?
      choices:
        - It stays on that node
        - It stays down
        - It moves to the peer
      answer: It moves to the peer
    active: { address: "{{vip}}" }
    fault:
      on: "{{active}}"
      description: Heartbeat was stopped cleanly on {{active}}.
      run: systemctl stop heartbeat
      undo: systemctl start heartbeat
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 60, minSeconds: 0 }
    timeout: 90
    then:
      - address: { ip: "{{vip}}", on: one-node, managed: true }
    after:
      - heartbeat-members: { nodes: all }
      - address: { ip: "{{vip}}", on: node1, managed: true }
  - id: power-cut
    title: Cut the power to the active node
    question:
      text: Where is the address once both nodes are running again?
      choices:
        - On node1
        - On node2
        - On both nodes
      answer: On node1
    compare: power cut, virtual IP
    active: { address: "{{vip}}" }
    fault: { power-off: "{{active}}" }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 90, minSeconds: 0 }
    timeout: 90
    then:
      - address: { ip: "{{vip}}", on: one-node, managed: true }
    after:
      - heartbeat-members: { nodes: all }
      - address: { ip: "{{vip}}", on: node1, managed: true }
coldStart:
  start: [{ on: nodes, run: systemctl start heartbeat }]
  tasks: [haresources, back]
  client: { ping: "{{vip}}", from: storage }
challenge:
  title: Give node2 an address of its own
  timeout: 90
  checks:
    - haresources: { ip: "{{vip2}}", preferred-node: node2 }
    - address: { ip: "{{vip2}}", on: node2, managed: true }
    - address: { ip: "{{vip}}", on: node1, managed: true }
    - failover: {}
  hints:
    - Resources on the same line always move together. Can these two addresses share a line?
    - Add a line that begins with node2 to haresources on both nodes. Then make node2 acquire its own group, but not that of node1.
  undo:
    - description: the first address
      on: node1
      run: ip address del {{vip}}/{{prefix}} dev {{device}}
      redo: ip address add {{vip}}/{{prefix}} dev {{device}}
takeaways:
  - Each line of haresources defines a resource group and its preferred node. The file must be identical on both nodes.
  - Heartbeat reads haresources when it acquires or releases resources, not when you edit the file.
  - hb_standby hands resources to the peer, and hb_takeover takes them from the peer. Both perform a switchover, in which the nodes cooperate.
  - "With auto_failback on, a failure of the preferred node causes two outages: the takeover and the failback."
manPages: ["cl_status(1)", "hb_standby(1)", "hb_takeover(1)", "ocf_heartbeat_IPaddr2(7)"]
