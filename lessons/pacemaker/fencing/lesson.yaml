# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: fencing
title: Fencing (STONITH)
minutes: 70
machines: 2
requires: [split-brain]
start:
  description: Starting the customers and enabling them at boot
  extends: split-brain
  steps:
    - on: all
      run: |
        ln -sf /etc/systemd/system/customer.service /etc/systemd/system/multi-user.target.wants/
        systemctl start customer
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - use: drbd-in-sync
  - use: drbd-promoted
  - use: data-mounted
  - use: vip-running
  - use: apache-running
tasks:
  - id: device
    title: Configure the fence device and enable fencing
    syllabus: [cfs/fencing, ex436/fencing, lpic/resource-classes]
    timeout: 90
    checks:
      - fencing: &able { proven: false }
      - use: apache-running
      - failover: {}
    hints:
      - In Pacemaker, a fence device is a resource of the class stonith. Its parameters say how to reach the device and which plug belongs to each node.
      - Use the agent fence_virt with serial_device=/dev/ttyS1, and map the node names to plugs with pcmk_host_map. Add a monitor. Then set stonith-enabled to true.
    undo:
      - description: the fence device's monitor
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@class='stonith']/operations/op[@name='monitor']"
        redo: configuration
      - description: node2's entry in the host map
        on: node1
        run: |
          crm_resource --resource "$(cibadmin --query | xmllint --xpath "string(//primitive[@class='stonith']/@id)" -)" --set-parameter pcmk_host_map --parameter-value node1:halab_node1 > /dev/null
        redo: configuration
      - description: fencing (the device exists, but stonith-enabled is false)
        on: node1
        run: |
          crm_attribute --name stonith-enabled --update false
        redo: configuration
      - description: the right plugs (they are swapped)
        on: node1
        run: |
          crm_resource --resource "$(cibadmin --query | xmllint --xpath "string(//primitive[@class='stonith']/@id)" -)" --set-parameter pcmk_host_map --parameter-value "node1:halab_node2;node2:halab_node1" > /dev/null
        redo: configuration
      - description: the wait for fencing (resources only require quorum)
        on: node1
        run: |
          crm_attribute --type rsc_defaults --name requires --update quorum
        redo: configuration

  - id: rejoin
    title: Let a fenced node rejoin automatically
    timeout: 30
    wait: false
    checks:
      - unit: { name: corosync, enabled: true, on: nodes }
      - unit: { name: pacemaker, enabled: true, on: nodes }
      - use: start-delayed
    hints:
      - A fenced node boots like any other machine. What has to start for it to rejoin the cluster?
      - systemd starts enabled units at boot. Enable two services on both nodes. For the delay, create the drop-in file on both nodes, and run `systemctl daemon-reload` on each.
    undo:
      - description: Pacemaker starting at boot on node2
        on: node2
        run: systemctl disable --quiet --no-reload pacemaker
        redo: systemctl enable --quiet --no-reload pacemaker
      - description: the start delay on node2
        on: node2
        run: |
          mv /etc/systemd/system/corosync.service.d /run/halab-corosync.service.d
          systemctl daemon-reload
        redo: |
          mv /run/halab-corosync.service.d /etc/systemd/system/corosync.service.d
          systemctl daemon-reload
          sync
      - description: a long enough start delay on node2 (it is 5 s)
        on: node2
        run: |
          sed -i 's/-ge 30 /-ge 5 /' /etc/systemd/system/corosync.service.d/delay.conf
          systemctl daemon-reload
        redo: |
          sed -i 's/-ge 5 /-ge 30 /' /etc/systemd/system/corosync.service.d/delay.conf
          systemctl daemon-reload
          sync

  - id: try
    title: Test fencing before you need it
    syllabus: [cfs/fencing, ex436/fencing, lpic/quorum-fencing]
    timeout: 240
    exercise: true
    checks:
      - fencing: { proven: true }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - use: apache-running
    hints:
      - You cannot rely on an untested fence device. Each node must fence the other once.
      - "Run `stonith_admin --reboot node2` on node1. Wait until node2 has rejoined and DRBD is in sync, then fence in the other direction."
      - Pacemaker keeps the fencing history only in memory. If an entry is missing on a node that has rejoined, `stonith_admin --history '*' --broadcast` merges the histories of both nodes.
    undo:
      # Only fencing again would restore this, so the VMs are restored from a checkpoint.
      - description: the evidence (the fencing history was cleared)
        on: node1
        run: |
          stonith_admin --cleanup --history='*'

  - id: race
    title: Decide who wins a fence race
    timeout: 30
    wait: false
    checks:
      - property: { name: priority-fencing-delay, is: 5s }
      - resource-default: { name: priority, at-least: 1 }
    hints:
      - Delay the fencing of the node that has more to lose, so that it survives. How does the cluster know which node that is?
      - Set the property priority-fencing-delay to 5s. It delays the fencing of the node whose resources have the highest total priority. Priorities are 0 by default, so set a resource default of 1.
    undo:
      - description: the delay
        on: node1
        run: |
          crm_attribute --name priority-fencing-delay --delete
        redo: configuration
      - description: the priority (the nodes tie, so no delay applies)
        on: node1
        run: |
          crm_attribute --type rsc_defaults --name priority --delete
        redo: configuration

  - id: unanswered
    title: Confirm fencing by hand when the fence device fails
    timeout: 240
    exercise: true
    checks:
      - command:
          description: An administrator confirmed that node2 was off
          on: node1
          run: |
            stonith_admin --history=node2 --verbose 2>&1 | grep 'a human' | head -n 1 | grep . ||
                echo "The fencing history shows no manual confirmation."
          matches: a human
      - command:
          description: At the time of the confirmation, node2 was lost, and no device had fenced it
          on: node1
          run: "{{run check-manual-confirmation.sh}}"
      - fencing: *able
      - property: { name: priority-fencing-delay, is: 5s }
      - resource-default: { name: priority, at-least: 1 }
      - unit: { name: pacemaker, enabled: true, on: nodes }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - use: apache-running
    hints:
      - First disable the fence device. Then power off node2, and see what node1 does.
      - node1 waits indefinitely. Verify that node2 is off, then confirm it with `stonith_admin --confirm node2`. Afterwards, enable the fence device and use it to power node2 on (`stonith_admin --unfence node2`).
    undo:
      - description: the fence device (it is still disabled)
        on: node1
        run: |
          crm_resource --resource "$(cibadmin --query | xmllint --xpath "string(//primitive[@class='stonith']/@id)" -)" --meta --set-parameter target-role --parameter-value Stopped > /dev/null
        redo: configuration
      - description: the loss of node2 (the log shows it as a member at the confirmation)
        on: node1
        run: |
          log=/var/log/pacemaker/pacemaker.log
          # The daemons go on writing to the renamed file.
          mv $log $log.kept
          grep -av 'state is now lost' $log.kept > $log
        redo: mv /var/log/pacemaker/pacemaker.log.kept /var/log/pacemaker/pacemaker.log
drills:
  - id: shoot-out
    title: Both nodes fence at the same moment
    question:
      text: Each node asks the other's BMC to cut the power. Which nodes lose power?
      choices:
        - Neither node
        - Only one node
        - Both nodes
      answer: Both nodes
    follows: try
    active: { agent: "ocf:heartbeat:apache" }
    fault: { kind: shoot-out, on: "{{active}}" }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 400, minSeconds: 10 }
    timeout: 400
    then:
      - command:
          description: The active node has rebooted, which removed the fault's firewall rules
          on: nodes
          run: "! nft list tables | grep halab_fault"
      - use: apache-running
    # The node that dies last may promote its older copy of the disk first.
    repair:
      - on: nodes
        run: "{{run wait-for-both-nodes.sh}}"
      - on: nodes
        run: "{{run discard-secondary-changes.sh}}"
      - on: nodes
        run: "{{run reconnect-primary.sh}}"
      - on: all
        run: |
          # Records that this drill has lost do not count for the later drills.
          : > /var/lib/customer/acknowledged
    after:
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - use: apache-running
  - id: deaf
    title: The nodes cannot reach each other
    question:
      text: The fenced node boots, and the link is still down. Which nodes have quorum?
      choices:
        - Both nodes
        - Only one node
        - Neither node
      answer: Only one node
    active: { agent: "ocf:heartbeat:apache" }
    fault:
      on: "{{active}}"
      description: The firewall on {{active}} drops all traffic from and to the other node
      run: "{{run block-other-node.sh}}"
      undo: iptables -F
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 120, machines: 3 }
    timeout: 240
    hold: 60
    then: &one-alone
      - use: one-node-quorate
      - use: one-node-serves
    never: &twice
      - { use: active-on-both-nodes, with: { state: The virtual IP is, output: "address: yes" } }
      - { use: active-on-both-nodes, with: { state: The disk is mounted, output: "disk: yes" } }
      - { use: active-on-both-nodes, with: { state: DRBD is primary, output: "DRBD: Primary" } }
    after: &unharmed
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - use: apache-running
      - use: records-kept
  - id: pulled-cable
    title: The active node's cable is pulled
    question:
      text: Without fencing, this fault lost records. What happens now?
      choices:
        - One node serves, and no record is lost
        - One node serves, but records are lost
        - Both nodes serve, and records are lost
      answer: One node serves, and no record is lost
    active: { agent: "ocf:heartbeat:apache" }
    fault: { kind: unplug, on: "{{active}}" }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, persists: true, machines: 3 }
    timeout: 240
    hold: 60
    then: *one-alone
    never: *twice
    after: *unharmed
  - id: failed-stop
    title: A service fails and cannot be stopped
    question:
      text: What does the cluster do?
      choices:
        - It waits for an administrator
        - It runs the service on both nodes
        - It recovers the service on one node
      answer: It recovers the service on one node
    active: { agent: "ocf:heartbeat:apache" }
    fault:
      on: "{{active}}"
      description: Apache's resource agent on {{active}} fails every monitor and stop operation
      run: |
        agent=/usr/lib/ocf/resource.d/heartbeat/apache
        mkdir -p /var/lib/halab
        cp $agent /var/lib/halab/agent
        {{install stuck-apache-agent}} /var/lib/halab/stuck
        mount --bind /var/lib/halab/stuck $agent
      undo: |
        agent=/usr/lib/ocf/resource.d/heartbeat/apache
        while umount $agent 2> /dev/null; do :; done
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 240, minSeconds: 2 }
    timeout: 240
    then: &taken-over
      - use: apache-running
      - use: data-mounted
    never: *twice
    after: *unharmed
  - id: hung
    title: The active node hangs and could resume later
    question:
      text: What does the other node do?
      choices:
        - It waits until the hung node responds
        - It takes over, and stays the only active node
        - It takes over, and later both nodes are active
      answer: It takes over, and stays the only active node
    active: { agent: "ocf:heartbeat:apache" }
    fault: { kind: hang, on: "{{active}}" }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 240, minSeconds: 5 }
    timeout: 240
    then: *taken-over
    never: *twice
    after: *unharmed
  - id: power-cut
    title: The active node loses power
    question:
      text: The dead node cannot respond. When does its peer take over?
      choices:
        - Without any help from you
        - Only after your confirmation
        - Only after the node has rejoined
      answer: Without any help from you
    compare: power cut, apache on DRBD
    active: { agent: "ocf:heartbeat:apache" }
    fault: { power-off: "{{active}}" }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 240, minSeconds: 5 }
    timeout: 240
    then: *taken-over
    after: *unharmed
coldStart:
  tasks: [device, rejoin, race]
  checks:
    - command:
        description: Corosync started at least 20 seconds after the boot
        on: nodes
        run: "{{run check-start-delay.sh}} 20"
  client: { command: "curl -fsS --max-time 3 'http://{{vname}}/keep?1' | grep kept", from: storage }
challenge:
  title: Give each node its own fence device
  timeout: 240
  checks:
    - fencing: *able
    - command:
        description: Each node can use only the device that fences the other node
        on: nodes
        run: "{{run check-peer-fence-device.sh}}"
    - command:
        description: The device fence-node2 has fenced node2
        on: node1
        run: |
          grep -aqE "'(reboot|off)' .*targeting node2 using fence-node2 returned 0" /var/log/pacemaker/pacemaker.log ||
              { echo "Pacemaker's log shows no successful fencing with fence-node2."; exit 1; }
          echo "Pacemaker's log shows the fencing."
    - online: { nodes: all, dc: true }
    - use: drbd-in-sync
    - use: apache-running
    - failover: {}
  hints:
    - Which parameter told the cluster what the shared device can fence? A fence device is a resource, so constraints apply to it too.
    - Give each device a pcmk_host_map with one entry, and a location constraint of -INFINITY for that node. Delete the old device before you test the new one with stonith_admin.
  undo:
    - description: the constraint that keeps fence-node2 off node2
      on: node1
      run: cibadmin --delete --xpath "//rsc_location[@rsc='fence-node2']"
      redo: configuration
    - description: a device for node2 alone (it lists both nodes)
      on: node1
      run: crm_resource --resource fence-node2 --set-parameter pcmk_host_map --parameter-value "node1:halab_node1;node2:halab_node2"
      redo: configuration
takeaways:
  - With fencing, a node takes over only after its peer is confirmed to be off. Test the fence device on every node.
  - When the link fails, the nodes race to fence each other. A delay lets the active node win.
  - If fencing fails, the cluster waits. Confirm by hand only after you have verified that the node is off.
  - A start delay keeps a fenced node from rejoining before the fencing is complete.
manPages: ["stonith_admin(8)", "fence_virt(8)", "pacemaker-fenced(7)", "votequorum(5)", "drbd.conf-8.4(5)", "pcs(8)", "crm(8)"]
