# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: fencing
title: Fencing
minutes: 65
machines: 2
requires: [split-brain]
start:
  description: Sending the customers back to work, on each boot too
  extends: split-brain
  steps:
    - on: all
      run: |
        systemctl add-wants --quiet multi-user.target customer.service
        systemctl start customer
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - drbd: { connected: true, disk: UpToDate, primary: one-node }
  - promoted: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 } }
  - mount: { target: /srv/data, source: /dev/drbd0, on: one-node, managed: true }
  - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, on: one-node }
  - resource: &running { agent: "ocf:heartbeat:apache", started: once, on: one-node, monitor: true }
tasks:
  - id: device
    title: Connect the fence device, and turn fencing on
    timeout: 90
    checks:
      - fencing: &able { proven: false }
      - resource: *running
    hints:
      - The cluster needs a fence device. To Pacemaker that is a resource, of the class stonith. It has to know where the switch is, and by which names the switch knows the nodes.
      - The agent is fence_virt, its serial_device is /dev/ttyS1, and pcmk_host_map has the names. Give it a monitor. Then set stonith-enabled to true.
      - |
        With pcs:

        ```
        node1$ sudo pcs stonith create fence fence_virt \
            serial_device=/dev/ttyS1 \
            pcmk_host_map="node1:halab_node1;node2:halab_node2" \
            op monitor interval=60s
        node1$ sudo pcs property set stonith-enabled=true
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure
        crm(live/node1)configure# primitive fence stonith:fence_virt \
            params serial_device=/dev/ttyS1 \
            pcmk_host_map="node1:halab_node1;node2:halab_node2" \
            op monitor interval=60s
        crm(live/node1)configure# property stonith-enabled=true
        crm(live/node1)configure# commit
        crm(live/node1)configure# quit
        ```
    solution:
      pcs:
        - on: node1
          run: &without-device |
            # Remove any earlier attempt.
            cibadmin --delete-all --force --xpath "//primitive[@class='stonith']"
        - on: node1
          run: |
            pcs stonith create fence fence_virt serial_device=/dev/ttyS1 \
                pcmk_host_map="node1:halab_node1;node2:halab_node2" op monitor interval=60s
            pcs property set stonith-enabled=true
      crmsh:
        - on: node1
          run: *without-device
        - on: node1
          run: |
            crm configure <<EOF
            primitive fence stonith:fence_virt params serial_device=/dev/ttyS1 pcmk_host_map="node1:halab_node1;node2:halab_node2" op monitor interval=60s
            property stonith-enabled=true
            commit
            EOF
    undo:
      - description: the monitor of the device
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@class='stonith']/operations/op[@name='monitor']"
        redo: configuration
      - description: the switch's name for node2
        on: node1
        run: |
          crm_resource --resource "$(cibadmin --query | xmllint --xpath "string(//primitive[@class='stonith']/@id)" -)" --set-parameter pcmk_host_map --parameter-value node1:halab_node1 > /dev/null
        redo: configuration
      - description: fencing (there is a device, and nobody uses it)
        on: node1
        run: |
          crm_attribute --name stonith-enabled --update false
        redo: configuration

  - id: rejoin
    title: Let a node come back by itself
    timeout: 30
    checks:
      - unit: { name: corosync, enabled: true, on: nodes }
      - unit: { name: pacemaker, enabled: true, on: nodes }
    hints:
      - A node that is turned off and on boots like any other machine. Should the cluster be there afterwards?
      - What systemd starts at boot is enabled. Two services, on both nodes.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo systemctl enable corosync pacemaker
        ```
    solution:
      common:
        - on: nodes
          run: |
            systemctl enable --quiet corosync pacemaker
    undo:
      - description: the cluster's start on node2
        on: node2
        run: systemctl disable --quiet --no-reload pacemaker
        redo: systemctl enable --quiet --no-reload pacemaker

  - id: try
    title: Try it before you need it
    timeout: 240
    exercise: true
    checks:
      - fencing: { proven: true }
      - online: { nodes: all, dc: true }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - resource: *running
    hints:
      - A switch that nobody has ever used is a guess. Each node must have been turned off once, by the other.
      - "`stonith_admin --reboot node2`, typed on node1, does one half. Then wait until node2 is back, with its disk in sync, before you try the other half."
      - |
        First node1 fences node2:

        ```
        node1$ sudo stonith_admin --reboot node2
        node1$ sudo crm_mon -1
        ...
          * OFFLINE: [ node2 ]
        ...
        ```

        Wait until it is back, and its disk in sync:

        ```
        node1$ sudo corosync-quorumtool
        ...
                 1          1 node1 (local)
                 2          1 node2
        node1$ sudo crm_mon -1
        ...
          * Online: [ node1 node2 ]
        ...
        node1$ cat /proc/drbd
        ...
         0: cs:Connected ... ds:UpToDate/UpToDate ...
        ```

        Then node2 fences node1:

        ```
        node2$ sudo stonith_admin --reboot node1
        node2$ sudo crm_mon -1
        ...
          * OFFLINE: [ node1 ]
        ...
        node2$ sudo corosync-quorumtool
        ...
                 1          1 node1
                 2          1 node2 (local)
        node2$ sudo crm_mon -1
        ...
          * Online: [ node1 node2 ]
        ...
        ```
    solution:
      common:
        - on: node1
          run: |
            stonith_admin --reboot node2
            # Wait until the cluster has noticed; until then its status is stale.
            for _ in {1..20}; do
                ! crm_mon -1 | grep -q 'OFFLINE: \[ node2 \]' || break
                sleep 1
            done
        - on: node1
          run: &until-back |
            for _ in {1..120}; do
                if crm_mon -1 | grep -q 'Online: \[ node1 node2 \]' && [ "$(drbdadm dstate r0)" = UpToDate/UpToDate ]; then break; fi
                sleep 2
            done
            # Share the fencing history of this node before the other node is left alone.
            stonith_admin --history='*' --broadcast > /dev/null
        - on: node2
          run: |
            stonith_admin --reboot node1
            for _ in {1..20}; do
                ! crm_mon -1 | grep -q 'OFFLINE: \[ node1 \]' || break
                sleep 1
            done
        - on: node2
          run: *until-back
    undo:
      # Only fencing again would restore this, so the VMs are restored from a checkpoint.
      - description: the proof (the cluster has forgotten whom it has fenced)
        on: node1
        run: |
          stonith_admin --cleanup --history='*'

  - id: race
    title: Decide who shoots first
    timeout: 30
    checks:
      - property: { name: priority-fencing-delay, is: 5s }
      - resource-default: { name: priority, at-least: 1 }
    hints:
      - One of the two must wait, and it should be the one that has less to lose. How does the cluster know what a node has to lose?
      - The property priority-fencing-delay is how long the other one waits, 5s. Which node is more important is added up from the priority of the resources that run on a node. By default that is 0 for all, so give them 1, as a default.
      - |
        With pcs:

        ```
        node1$ sudo pcs resource defaults update priority=1
        node1$ sudo pcs property set priority-fencing-delay=5s
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure rsc_defaults priority=1
        node1$ sudo crm configure property priority-fencing-delay=5s
        ```
    solution:
      pcs:
        - on: node1
          run: |
            pcs resource defaults update priority=1
            pcs property set priority-fencing-delay=5s
      crmsh:
        - on: node1
          run: |
            crm configure <<EOF
            rsc_defaults priority=1
            property priority-fencing-delay=5s
            commit
            EOF
    undo:
      - description: the delay
        on: node1
        run: |
          crm_attribute --name priority-fencing-delay --delete
        redo: configuration
      - description: the priority (all nodes count the same, so nobody waits)
        on: node1
        run: |
          crm_attribute --type rsc_defaults --name priority --delete
        redo: configuration

  - id: unanswered
    title: Be the switch, when the switch does not answer
    timeout: 240
    exercise: true
    checks:
      - command:
          description: A human has confirmed that node2 was off
          on: node1
          run: |
            stonith_admin --history=node2 --verbose 2>&1 | grep 'a human' | head -n 1 | grep . ||
                echo "The cluster knows of nobody who has confirmed it."
          matches: a human
      - fencing: *able
      - online: { nodes: all, dc: true }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - resource: *running
    hints:
      - First take the switch away from the cluster, by disabling the fence device. Then let node2 die, and see what node1 does.
      - It waits, for ever if need be. When you are sure that node2 is off, say so with `stonith_admin --confirm node2`. Afterwards enable the device, and turn node2 on with it (`stonith_admin --unfence node2`).
      - |
        Take the switch away. With pcs:

        ```
        node1$ sudo pcs stonith disable fence
        ```

        or with crmsh:

        ```
        node1$ sudo crm resource stop fence
        ```

        Then, with either tool (node1 needs some 15 seconds to notice):

        ```
        node2$ sudo poweroff -ff
        node1$ sudo crm_mon -1
        ...
          * Node node2: UNCLEAN (offline)
        ...
        node1$ sudo stonith_admin --confirm node2
        node1$ sudo crm_mon -1
        ...
          * OFFLINE: [ node2 ]
        ...
        ```

        Give it the switch back. With pcs:

        ```
        node1$ sudo pcs stonith enable fence
        ```

        or with crmsh:

        ```
        node1$ sudo crm resource start fence
        ```

        And turn node2 on:

        ```
        node1$ sudo crm_resource --wait
        node1$ sudo stonith_admin --unfence node2
        node1$ sudo corosync-quorumtool
        ...
                 1          1 node1 (local)
                 2          1 node2
        node1$ sudo crm_mon -1
        ...
          * Online: [ node1 node2 ]
        ...
        ```
    solution:
      pcs:
        - on: node1
          run: |
            pcs stonith disable "$(cibadmin --query | xmllint --xpath "string(//primitive[@class='stonith']/@id)" -)"
        - on: node2
          run: &die |
            # Wait a second, so that the command can report success first.
            systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms systemctl poweroff --force --force
        - on: node1
          run: &confirm |
            for _ in {1..90}; do
                ! crm_mon -1 | grep -q 'node2: UNCLEAN (offline)' || break
                sleep 1
            done
            stonith_admin --confirm node2
        - on: node1
          run: |
            pcs stonith enable "$(cibadmin --query | xmllint --xpath "string(//primitive[@class='stonith']/@id)" -)"
        - on: node1
          run: &turn-on |
            crm_resource --wait --timeout 120
            stonith_admin --unfence node2
        - on: node1
          run: *until-back
      crmsh:
        - on: node1
          run: |
            crm resource stop "$(cibadmin --query | xmllint --xpath "string(//primitive[@class='stonith']/@id)" -)"
        - on: node2
          run: *die
        - on: node1
          run: *confirm
        - on: node1
          run: |
            crm resource start "$(cibadmin --query | xmllint --xpath "string(//primitive[@class='stonith']/@id)" -)"
        - on: node1
          run: *turn-on
        - on: node1
          run: *until-back
    undo:
      - description: the switch (the device is still disabled)
        on: node1
        run: |
          crm_resource --resource "$(cibadmin --query | xmllint --xpath "string(//primitive[@class='stonith']/@id)" -)" --meta --set-parameter target-role --parameter-value Stopped > /dev/null
        redo: configuration
drills:
  - id: deaf
    title: The bad day again, with the nodes deaf to each other
    needs: fence-device
    active: { agent: "ocf:heartbeat:apache" }
    fault:
      on: "{{active}}"
      description: The firewall of {{active}} drops all that comes from the other node, and all that goes there
      run: |
        other={{node1_ip}}
        [ "$(uname -n)" != node1 ] || other={{node2_ip}}
        iptables -A INPUT -s $other -j DROP
        iptables -A OUTPUT -d $other -j DROP
      undo: iptables -F
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 120, machines: 3 }
    timeout: 240
    hold: 60
    then: &one-alone
      - command:
          description: One node alone has quorum
          on: one-node
          run: |
            corosync-quorumtool -s 2>&1 | awk '$1 == "Nodes:" { nodes = $2 } $1 == "Quorate:" { quorate = $2 }
                END { print "It sees " nodes + 0 " of 2 nodes, with quorum: " (quorate == "" ? "No" : quorate) }'
          matches: "sees 1 of 2 nodes, with quorum: Yes"
      - command:
          description: One node alone has the address, the disk and apache
          on: one-node
          run: &has |
            address=no disk=no apache=no
            ! ip -brief address show | grep -q ' {{vip}}/' || address=yes
            ! findmnt --source /dev/drbd0 --target /srv/data > /dev/null || disk=yes
            ! pgrep -x apache2 > /dev/null || apache=yes
            echo "address: $address, disk: $disk, apache: $apache, DRBD: $(drbdadm role r0 2> /dev/null || echo none)"
          matches: "address: yes, disk: yes, apache: yes, DRBD: Primary"
    never: &twice
      - command: { description: The address is on both nodes, on: nodes, run: *has, matches: "address: yes" }
      - command: { description: The disk is mounted on both nodes, on: nodes, run: *has, matches: "disk: yes" }
      - command: { description: The disk is promoted on both nodes, on: nodes, run: *has, matches: "DRBD: Primary" }
    after: &unharmed
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - resource: *running
      - command:
          description: No record is missing that was acknowledged to a customer
          on: all
          run: lost-records
          matches: ^All acknowledged records
  - id: pulled-cable
    title: The bad day again, with the cable of the active node pulled
    needs: fence-device
    active: { agent: "ocf:heartbeat:apache" }
    fault: { kind: unplug, on: "{{active}}" }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, persists: true, machines: 3 }
    timeout: 240
    hold: 60
    then: *one-alone
    never: *twice
    after: *unharmed
  - id: failed-stop
    title: A service that fails, and cannot be stopped
    needs: fence-device
    active: { agent: "ocf:heartbeat:apache" }
    fault:
      on: "{{active}}"
      description: The agent of apache on {{active}} answers each monitor and each stop with an error
      run: |
        agent=/usr/lib/ocf/resource.d/heartbeat/apache
        mkdir -p /var/lib/halab
        cp $agent /var/lib/halab/agent
        cat > /var/lib/halab/stuck <<'EOF'
        #!/bin/sh
        case $1 in
            monitor | stop) echo "ocf-exit-reason:apache does not react" >&2; exit 1 ;;
        esac
        exec /var/lib/halab/agent "$@"
        EOF
        chmod 755 /var/lib/halab/stuck
        mount --bind /var/lib/halab/stuck $agent
      undo: |
        agent=/usr/lib/ocf/resource.d/heartbeat/apache
        while umount $agent 2> /dev/null; do :; done
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 240, minSeconds: 2 }
    timeout: 240
    then: &taken-over
      - resource: *running
      - mount: { target: /srv/data, source: /dev/drbd0, on: one-node, managed: true }
    never: *twice
    after: *unharmed
  - id: hung
    title: The active node hangs, and would wake up
    needs: fence-device
    active: { agent: "ocf:heartbeat:apache" }
    fault: { kind: hang, on: "{{active}}" }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 240, minSeconds: 5 }
    timeout: 240
    then: *taken-over
    never: *twice
    after: *unharmed
  - id: power-cut
    title: Pull the plug on the active node, and see what safety costs
    needs: fence-device
    compare: power cut, apache on DRBD
    active: { agent: "ocf:heartbeat:apache" }
    fault: { power-off: "{{active}}" }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 240, minSeconds: 5 }
    timeout: 240
    then: *taken-over
    after: *unharmed
takeaways:
  - Fencing means that nobody takes over before the other is known to be off. It takes a switch that works when the network does not.
  - A device that was never tried is a guess. Every node must have fenced every other, and the switch must have seen it too.
  - When the line fails, both want to shoot. A delay decides who does, and it should favour the node with the service.
  - A failed stop no longer waits for a human. It costs the whole node, with all that ran there.
  - Without an answer from the switch the cluster waits. Whoever confirms by hand takes the place of the switch, and must be as sure.
  - A node that was shot comes back, and waits until it has seen the other.
manPages: ["stonith_admin(8)", "fence_virt(8)", "pacemaker-fenced(7)", "votequorum(5)", "drbd.conf-8.4(5)"]
