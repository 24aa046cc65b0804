# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: drbd-fencing
title: DRBD resource-level fencing
minutes: 45
machines: 2
requires: [fencing]
start:
  description: Starting the customers, and removing any firewall rules
  extends: fencing
  steps:
    - on: nodes
      run: iptables -F
entry:
  - membership: &both { nodes: all, quorate: true }
  - online: &both-online { nodes: all, dc: true }
  - use: drbd-in-sync
  - use: drbd-promoted
  - use: data-mounted
  - use: apache-running
tasks:
  - id: cut
    title: Cut only the replication link
    timeout: 60
    exercise: true
    checks:
      - membership: *both
      - drbd: &disconnected { connected: false, primary: one-node }
      - use: apache-running
      - command:
          description: The primary has written data that the secondary does not have
          on: one-node
          run: |
            kib=$(sed -n 's/.* oos:\([0-9]*\).*/\1/p' /proc/drbd | head -n 1)
            [ "${kib:-0}" -gt 0 ] || { echo "No blocks are out of sync here."; exit 1; }
            echo "Some blocks are out of sync."
          matches: ^Some blocks
    hints:
      - Corosync must keep working, so block only DRBD's traffic. DRBD uses the TCP port in r0.res.
      - On the active node, drop incoming TCP packets to port 7789 (`-p tcp --dport`) and from that port (`--sport`). DRBD notices after about 10 seconds.
    undo:
      - description: the firewall rules
        on: nodes
        run: |
          iptables -F
          for _ in {1..40}; do ! grep -q 'cs:Connected' /proc/drbd || break; sleep 1; done
        redo: |
          findmnt /srv/data > /dev/null || exit 0
          iptables -A INPUT -p tcp --dport 7789 -j DROP
          iptables -A INPUT -p tcp --sport 7789 -j DROP

  - id: loss
    title: Make the primary fail
    timeout: 240
    exercise: true
    checks:
      - online: *both-online
      - use: apache-running
      - drbd: { standalone: true, primary: one-node }
      - command:
          description: Records that the service acknowledged are missing
          on: nodes
          run: lost-records | sed 's/:.*//'
          matches: ^Acknowledged, and gone
    hints:
      - The cluster has a fence device and two healthy nodes. What will it do when the active node crashes, and which data will it use?
      - Wait a few seconds, so that the customers write more records. Then crash the active node with `reboot -ff`, wait until it has rejoined, and run `lost-records`.

  - id: resync
    title: Resolve the split brain
    timeout: 120
    exercise: true
    checks:
      - use: drbd-in-sync
      - use: apache-running
      - use: records-kept
    hints:
      - Each disk has changes that the other lacks, as in the split-brain lesson. The node that runs the service is the survivor.
      - Run `drbdadm connect --discard-my-data r0` on the victim and `drbdadm adjust r0` on the survivor. Then empty /var/lib/customer/acknowledged on every VM.

  - id: configure
    title: Configure the fencing policy and its handlers
    syllabus: [lpic/drbd-handlers]
    timeout: 60
    wait: false
    checks:
      - use: drbd-fencing-policy
      - use: drbd-fencing-handlers
      - fencing: { proven: false }
      - use: drbd-in-sync
      - use: apache-running
      - failover: {}
    hints:
      - DRBD needs a policy that says when to ask for help, and two handlers that notify Pacemaker.
      - In /etc/drbd.d/r0.res, add `fencing resource-and-stonith;` to the `disk` section, and add a `handlers` section with `fence-peer` and `after-resync-target`. Both scripts are in /usr/lib/drbd. Then run `drbdadm adjust r0`.
    undo:
      - description: the policy in the running DRBD on node2
        on: node2
        run: drbdsetup disk-options 0 --fencing=dont-care
        redo: drbdadm adjust r0
      - description: the handler that removes the constraint on node2
        on: node2
        run: |
          cp /etc/drbd.d/r0.res /run/halab-kept
          sed -i '/after-resync-target/d' /etc/drbd.d/r0.res
        redo: cp /run/halab-kept /etc/drbd.d/r0.res

  - id: refuse
    title: Cut the link again, and try a switchover
    timeout: 120
    exercise: true
    checks:
      - command:
          description: The fence-peer handler has added its constraint
          on: node1
          run: &constraint |
            id=$(cibadmin --query --scope constraints | sed -n 's/.*<rsc_location .*id="\(drbd-fence-by-handler[^"]*\)".*/\1/p')
            echo "DRBD fencing constraint: ${id:-none}"
          matches: "constraint: drbd-fence-by-handler"
      - standby: { nodes: one }
      - command:
          description: DRBD is running on one node, and stays secondary there
          on: one-node
          run: drbdadm role r0 2>&1
          matches: ^Secondary/Unknown
      - mount: { target: /srv/data, on: nowhere }
    hints:
      - Repeat the first task, and wait until the constraint appears. Then take the active node out of service.
      - Block port 7789 on the active node. When `cibadmin --query --scope constraints` shows `drbd-fence-by-handler`, put that node in standby with `crm_standby --update on`.

  - id: unfence
    title: Restore the service
    timeout: 120
    exercise: true
    checks:
      - standby: { nodes: none }
      - use: drbd-in-sync
      - command: &no-constraint
          description: No DRBD fencing constraint is left
          on: node1
          run: *constraint
          matches: "constraint: none"
      - use: apache-running
      - use: records-kept
      - use: drbd-fencing-policy
      - use: drbd-fencing-handlers
      - fencing: { proven: false }
      - failover: {}
    hints:
      - The node with the current data must come back, and the stale node must be able to reach it.
      - Flush the firewall rules with `iptables -F`, and take the node out of standby. DRBD does the rest.
    undo:
      - description: the removal of the constraint (the handler did not run)
        on: nodes
        run: "{{run add-drbd-fencing-constraint.sh}}"
        # This is the recovery that the lesson text describes.
        redo: |
          findmnt /srv/data > /dev/null || exit 0
          DRBD_RESOURCE=r0 /usr/lib/drbd/crm-unfence-peer.sh
      - description: a node to fail over to (the service is banned from the passive node)
        on: node1
        run: |
          [ "$(crm_resource --quiet --locate --resource apache)" = node1 ] && idle=node2 || idle=node1
          crm_resource --ban --node $idle --resource web
        redo: configuration
drills:
  - id: replication-link
    title: The replication link fails, and then the primary loses power
    question:
      text: What does the remaining node do?
      choices:
        - It fences its peer and takes over
        - It fences its peer but stays secondary
        - It leaves its peer UNCLEAN
      answer: It fences its peer but stays secondary
    active: { agent: "ocf:heartbeat:apache" }
    fault:
      on: "{{active}}"
      description: The firewall on {{active}} blocks DRBD, and 30 seconds later {{active}} loses power
      run: |
        iptables -A INPUT -p tcp --dport 7789 -j DROP
        iptables -A INPUT -p tcp --sport 7789 -j DROP
        systemd-run --quiet --on-active=30 --timer-property=AccuracySec=100ms systemctl poweroff --force --force
    timeout: 240
    hold: 30
    then:
      - command:
          description: The remaining node has fenced its peer, but does not promote its stale disk
          on: one-node
          run: |
            peer=online
            ! crm_mon -1 | grep -q 'OFFLINE: \[' || peer=offline
            echo "The peer is $peer, and DRBD is $(drbdadm role r0 2>&1)."
          matches: peer is offline, and DRBD is Secondary
    after: &unharmed
      - membership: *both
      - online: *both-online
      - use: drbd-in-sync
      - command: *no-constraint
      - use: apache-running
      - use: records-kept
  - id: power-cut
    title: The active node loses power while the replication link is healthy
    question:
      text: Does the other node take over?
      choices:
        - Yes, with every record
        - Yes, but records are lost
        - No, it stays secondary
      answer: Yes, with every record
    compare: power cut, apache on DRBD
    active: { agent: "ocf:heartbeat:apache" }
    fault: { power-off: "{{active}}" }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 90, minSeconds: 5 }
    timeout: 240
    then:
      - use: apache-running
      - use: data-mounted
    after: *unharmed
coldStart:
  tasks: [configure]
  client: { command: "curl -fsS --max-time 3 'http://{{vname}}/keep?1' | grep kept", from: storage }
takeaways:
  - Node fencing does not protect data when only the replication link fails.
  - With `fencing resource-and-stonith`, a primary that loses its peer freezes I/O until the peer cannot be promoted.
  - A leftover constraint prevents failover. Remove it only when both disks are UpToDate.
manPages: ["drbd.conf-8.4(5)", "drbdsetup-8.4(8)", "ocf_linbit_drbd(7)"]
