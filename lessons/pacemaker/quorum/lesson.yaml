# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: quorum
title: Quorum devices and SBD
minutes: 75
machines: 3
extraMachine: the QNetd server, which must not be a cluster node
requires: [drbd-fencing]
start:
  description: Restarting the customers and creating the QNetd server's certificates, which takes a while
  extends: fencing
  steps:
    - on: storage
      run: |
        # Otherwise the first start of corosync-qnetd creates them. VMs that are not based on the halab box already have them.
        [ ! -x /usr/lib/halab/qnetd-certificates ] || /usr/lib/halab/qnetd-certificates > /dev/null
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - unit: { name: corosync, enabled: true, on: nodes }
  - unit: { name: pacemaker, enabled: true, on: nodes }
  - fencing: { proven: false }
  - use: drbd-in-sync
  - use: drbd-promoted
  - use: data-mounted
  - use: vip-running
  - use: apache-running
tasks:
  - id: witness
    title: Start the QNetd server on storage
    checks:
      - unit: { name: corosync-qnetd, active: true, enabled: true, on: storage }
    hints:
      - The QNetd server is a systemd service. It belongs on the VM that is not a cluster node.
      - The service is called corosync-qnetd. Start it, and enable it at boot.
    undo:
      - description: corosync-qnetd enabled at boot
        on: storage
        run: systemctl disable --quiet --no-reload corosync-qnetd
        redo: systemctl enable --quiet --no-reload corosync-qnetd
      - description: a running QNetd server
        on: storage
        run: systemctl stop corosync-qnetd
        redo: systemctl start corosync-qnetd

  - id: device
    title: Replace two_node with a quorum device
    syllabus: [lpic/quorum-fencing, lpic/corosync]
    timeout: 60
    checks:
      - corosync-conf: &conf { nodes: [node1, node2] }
      - quorum: &voting { witness: storage }
      - unit: { name: corosync-qdevice, enabled: true, on: nodes }
      - command: &waits
          description: A node that has just started waits until all three votes are present
          on: nodes
          run: |
            get() { corosync-cmapctl -g "quorum.$1" 2> /dev/null | grep -oP '= \K.*' || echo "not set"; }
            echo "In the running Corosync, expected_votes is $(get expected_votes) and wait_for_all is $(get wait_for_all)."
          matches: is 3 and wait_for_all is 1
      - failover: {}
    hints:
      - There are three steps. Name the QNetd server in corosync.conf, make Corosync reload the file, and start the quorum device daemon on both nodes.
      - In the quorum section of corosync.conf on both nodes, remove two_node and add a device section. Then run `corosync-cfgtool -R`, and start and enable corosync-qdevice.
    undo:
      - description: corosync-qdevice on node2
        on: node2
        run: systemctl stop corosync-qdevice
        redo: systemctl start corosync-qdevice
      - description: a QNetd server outside the cluster (the file names node1)
        on: nodes
        run: |
          cp /etc/corosync/corosync.conf /run/halab-kept
          sed -i 's/host: .*/host: {{node1_ip}}/' /etc/corosync/corosync.conf
        redo: &conf-back cp /run/halab-kept /etc/corosync/corosync.conf
      - description: the removal of two_node
        on: nodes
        run: |
          cp /etc/corosync/corosync.conf /run/halab-kept
          sed -i 's/wait_for_all: 1/two_node: 1/' /etc/corosync/corosync.conf
        redo: *conf-back
      - description: expected_votes (a node that starts alone would expect only two votes)
        on: node2
        run: corosync-cmapctl -d quorum.expected_votes
        redo: corosync-cmapctl -s quorum.expected_votes u32 3
      - description: a safe no-quorum-policy (it is set to ignore)
        on: node1
        run: crm_attribute --name no-quorum-policy --update ignore
        redo: configuration
      - description: corosync-qdevice enabled at boot
        on: node1
        run: systemctl disable --quiet --no-reload corosync-qdevice
        redo: systemctl enable --quiet --no-reload corosync-qdevice
      - description: the quorum device's start after a reboot of node2 (it is enabled only at run time)
        on: node2
        run: |
          systemctl disable --quiet --no-reload corosync-qdevice
          systemctl enable --quiet --no-reload --runtime corosync-qdevice
        redo: |
          systemctl disable --quiet --no-reload --runtime corosync-qdevice
          systemctl enable --quiet --no-reload corosync-qdevice

  - id: alone
    title: Stop the QNetd server, and then a node
    timeout: 120
    exercise: true
    checks:
      - unit: { name: corosync-qnetd, active: false, on: storage }
      - membership: { nodes: [node1], quorate: false }
      - command:
          description: No part of the service is running
          on: nowhere
          run: "{{run report-web-service.sh}}"
          matches: "yes"
    hints:
      - Quorum takes two of the three votes. Remove two votes, one at a time, and check node1 after each step.
      - First stop corosync-qnetd on storage. Then stop Pacemaker and Corosync on node2.

  - id: back
    title: Restore all three votes
    timeout: 180
    exercise: true
    checks:
      - quorum: *voting
      - online: &both-online { nodes: all, dc: true }
      - use: drbd-in-sync
      - use: apache-running
    hints:
      - Start the services that you stopped on storage and on node2.
      - On storage, start corosync-qnetd. On node2, start Pacemaker, which also starts Corosync. Start corosync-qdevice too, because it stopped with Corosync.

  - id: half
    title: Add a heuristic that favours the active node
    checks:
      - corosync-conf: *conf
      - quorum: *voting
      - command: &prefers-active
          description: In a tie, the QNetd server prefers the partition that runs the service
          on: nodes
          run: "{{run check-quorum-heuristics.sh}}"
      - command:
          description: The heuristics depend on the service, and not on the node
          on: nodes
          run: "{{run check-heuristics-without-service.sh}}"
    hints:
      - Each node reports the result of its heuristics to the QNetd server. Which command succeeds only on the node that runs the service?
      - "`findmnt /srv/data` succeeds only where the file system is mounted. On both nodes, add this command, with its full path, to a heuristics section inside the device section. Set `mode: sync`, and reload with corosync-cfgtool."
    undo:
      - description: a heuristic that distinguishes the nodes (it passes on both)
        on: nodes
        run: corosync-cmapctl -s quorum.device.heuristics.exec_disk str /usr/bin/true
        redo: &heuristic-back corosync-cmapctl -s quorum.device.heuristics.exec_disk str '/usr/bin/findmnt /srv/data'
      - description: a heuristic that follows the service (it tests the name of the active node)
        on: nodes
        run: |
          active=$(crm_resource --locate --quiet --resource vip)
          corosync-cmapctl -s quorum.device.heuristics.exec_disk str "/usr/bin/grep -q $active /etc/hostname"
        redo: *heuristic-back

  - id: watchdog
    title: Set up self-fencing with diskless SBD
    timeout: 120
    checks:
      - watchdog: { nodes: all }
      - { use: start-delayed, with: { seconds: "60" } }
      - quorum: *voting
      - online: *both-online
      - use: drbd-in-sync
      - use: apache-running
    hints:
      - Each node needs a watchdog driver, a suitable SBD timeout, and a restart of the cluster stack to start SBD. Pacemaker also needs to know how long to wait for a lost node to reset itself.
      - Load the driver i6300esb, and set SBD_WATCHDOG_TIMEOUT=15 in /etc/default/sbd. Enable the sbd service, which you cannot start by hand. Raise the start delay in the drop-in file of corosync.service to 60. Restart the cluster on one node at a time. Set the property stonith-watchdog-timeout=35 last.
    undo:
      - description: a long enough stonith-watchdog-timeout (Pacemaker would take over before the node is reset)
        on: node1
        run: crm_attribute --name stonith-watchdog-timeout --update 20s
        redo: configuration
      - description: sbd enabled on node2
        on: node2
        run: systemctl disable --quiet --no-reload sbd
        redo: systemctl enable --quiet --no-reload sbd
      - description: a long enough watchdog timeout on node2 (it is shorter than sync_timeout)
        on: node2
        run: sed -i 's/^SBD_WATCHDOG_TIMEOUT=.*/SBD_WATCHDOG_TIMEOUT=5/' /etc/default/sbd
        redo: sed -i 's/^SBD_WATCHDOG_TIMEOUT=.*/SBD_WATCHDOG_TIMEOUT=15/' /etc/default/sbd
      - description: the longer start delay on node1 (it is still 30 seconds)
        on: node1
        run: |
          sed -i 's/-ge 60/-ge 30/' /etc/systemd/system/corosync.service.d/delay.conf
          systemctl daemon-reload
        redo: |
          sed -i 's/-ge 30/-ge 60/' /etc/systemd/system/corosync.service.d/delay.conf
          systemctl daemon-reload
          sync

  - id: levels
    title: Try the fence device first, then the watchdog
    timeout: 60
    checks:
      - fencing: { proven: false }
      - command:
          description: The fence device is tried first, and the watchdog after it
          on: node1
          run: "{{run check-fencing-levels.sh}}"
      - watchdog: { nodes: all }
      - quorum: *voting
      - command: *waits
      - command: *prefers-active
      - use: drbd-fencing-policy
      - use: drbd-fencing-handlers
      - use: apache-running
      - failover: {}
    hints:
      - Create a fencing resource for the watchdog. You can then use fencing levels to set the order in which Pacemaker tries the two devices.
      - The resource uses the agent fence_watchdog and must be named `watchdog`. For each node, put the device `fence` on level 1 and `watchdog` on level 2.
    undo:
      - description: the second level for node2
        on: node1
        run: cibadmin --delete --xpath "//fencing-level[@target='node2' and @index='2']"
        redo: configuration
      - description: the fence device on level 1 (its name is misspelt)
        on: node1
        run: |
          level=$(cibadmin --query | xmllint --xpath "string(//fencing-level[@target='node2' and @index='1']/@id)" -)
          cibadmin --modify --xml-text "<fencing-level id='$level' devices='fense'/>"
        redo: configuration
drills:
  - id: witness-dies
    title: The QNetd server fails
    question:
      text: SBD now resets a node that loses quorum. What happens?
      choices:
        - Both nodes reset themselves
        - The passive node resets itself
        - Both nodes stay in the cluster
      answer: Both nodes stay in the cluster
    active: &service { agent: "ocf:heartbeat:apache" }
    fault: { kind: stop-service, on: storage, unit: corosync-qnetd }
    outage: { command: &page "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: node1, maxSeconds: 10 }
    hold: 30
    then:
      - unit: { name: corosync-qnetd, active: false, on: storage }
      - membership: { nodes: all, quorate: true }
      - use: apache-running
    after: &whole
      - quorum: *voting
      - online: *both-online
      - use: drbd-in-sync
      - use: apache-running
      - use: records-kept
  - id: deaf
    title: The nodes lose contact, but both reach the QNetd server
    question:
      text: Both nodes ask for the third vote. Which of them get quorum?
      choices:
        - Only one of them
        - Both of them
        - Neither of them
      answer: Only one of them
    active: *service
    fault:
      on: "{{active}}"
      description: The firewall on {{active}} drops all traffic to and from the other node
      run: "{{run block-other-node.sh}}"
      undo: iptables -F
    outage: { command: *page, from: storage, maxSeconds: 120 }
    timeout: 240
    hold: 60
    then:
      - use: one-node-quorate
      - use: one-node-serves
    never: &twice
      - { use: active-on-both-nodes, with: { state: The virtual IP is, output: "address: yes" } }
      - { use: active-on-both-nodes, with: { state: The disk is mounted, output: "disk: yes" } }
      - { use: active-on-both-nodes, with: { state: DRBD is primary, output: "DRBD: Primary" } }
    after: *whole
  - id: pulled-cable
    title: The network cable of the active node is pulled
    question:
      text: What does a client on the network see now?
      choices:
        - The page stays available throughout
        - The page returns after an outage
        - The page stays down until you step in
      answer: The page returns after an outage
    compare: "pulled cable, apache on DRBD: without fencing, and with fencing and a quorum device"
    active: *service
    fault: { kind: unplug, on: "{{active}}" }
    outage: { command: *page, from: storage, minSeconds: 5, maxSeconds: 240 }
    timeout: 240
    then:
      - use: one-node-serves
      - use: apache-running
    never: *twice
    after: *whole
  - id: dead-switch
    title: The active node dies, and its fence device fails with it
    question:
      text: Nothing can confirm that the node is off. What does its peer do?
      choices:
        - It takes over as soon as the node is lost
        - It waits until you confirm the fencing
        - It waits for a timeout, and then takes over
      answer: It waits for a timeout, and then takes over
    compare: power cut, apache on DRBD
    active: *service
    fault:
      on: "{{active}}"
      description: The fence device is unavailable, and {{active}} has lost power
      run: |
        switch=$(cibadmin --query | xmllint --xpath "string(//primitive[@type='fence_virt']/@id)" -)
        crm_resource --resource "$switch" --meta --set-parameter target-role --parameter-value Stopped > /dev/null
        crm_resource --wait --timeout 60 || true
        # Wait a second, so that the command can report success first.
        systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms systemctl poweroff --force --force
    outage: { command: *page, from: storage, minSeconds: 35, maxSeconds: 240 }
    timeout: 240
    then:
      - use: one-node-serves
      - use: apache-running
    never: *twice
    repair:
      - on: node1
        run: |
          # A node that has just rejoined does not have the configuration yet.
          for _ in {1..60}; do
              switch=$(cibadmin --query 2> /dev/null | xmllint --xpath "string(//primitive[@type='fence_virt']/@id)" - 2> /dev/null) || true
              if [ -n "$switch" ] && crm_resource --resource "$switch" --meta --delete-parameter target-role > /dev/null; then break; fi
              sleep 2
          done
    after:
      - fencing: { proven: false }
      - quorum: *voting
      - online: *both-online
      - use: drbd-in-sync
      - use: apache-running
      - use: records-kept
coldStart:
  tasks: [witness, levels]
  checks:
    - command:
        description: Corosync started at least 50 seconds after the boot
        on: nodes
        run: "{{run check-start-delay.sh}} 50"
  client: { command: "curl -fsS --max-time 3 'http://{{vname}}/keep?1' | grep kept", from: storage }
takeaways:
  - With a quorum device, at most one partition has quorum, and only that partition may fence.
  - The QNetd server needs its own power, and the nodes should reach it over the clients' network.
  - A dead QNetd server causes no symptoms, but the next failure stops the service. Monitor it.
  - With diskless SBD, the watchdog resets a node that has lost quorum. Its peer must wait long enough, so add up the timeouts.
  - Put a second fencing method on a second fencing level. Pacemaker tries it when the first level fails.
manPages: ["corosync-qdevice(8)", "corosync-qnetd(8)", "votequorum(5)", "sbd(8)", "pacemaker-controld(7)"]
