# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: storage-fencing
title: Fencing through shared storage
minutes: 60
memory: 768
requires: [multipath]
entry:
  - online: &online { nodes: all, dc: true }
  - fencing: &fencing { proven: false }
  - { use: map-exists, with: { name: sbd } }
  - { use: map-exists, with: { name: reserved } }
tasks:
  - id: reserve
    title: Fence with SCSI reservations
    timeout: 180
    exercise: true
    checks:
      - resource: { agent: "stonith:fence_mpath", started: once, meta: { provides: unfencing } }
      - command:
          description: Every node has registered its own key on both paths, and the fence device knows that key
          on: nodes
          run: "{{run check-reservation-key.sh}}"
      - command: &reservation
          description: Only registered nodes may write to /dev/mapper/reserved
          on: node1
          run: |
            reservation=$(sg_persist --no-inquiry --read-reservation /dev/mapper/reserved) || exit 1
            grep -o 'Write Exclusive, registrants only' <<< "$reservation" || { echo "The LUN has no such reservation."; exit 1; }
      - managed: { agent: "stonith:fence_virt", is: true, role: Stopped }
      - fencing: *fencing
    hints:
      - Each node needs a different key. multipathd and the fence device must both know it.
      - Set reservation_key in multipath.conf and reconfigure multipathd. Disable the device `fence`. Then create a fence_mpath device that maps the nodes to their keys and has the meta attribute provides=unfencing.
    undo:
      - description: node2's own key (it uses the key of node1)
        on: node2
        run: |
          for path in /dev/disk/by-path/*-lun-2; do sg_persist --out --register-ignore --param-sark=1 "$path"; done
        redo: |
          for path in /dev/disk/by-path/*-lun-2; do sg_persist --out --register-ignore --param-sark=2 "$path"; done

  - id: cut-off
    title: Have the cluster cut off node3 from the disk
    syllabus: [ex436/fencing]
    timeout: 180
    exercise: true
    checks:
      - membership: { nodes: [node1, node2], quorate: true }
      - membership: { nodes: [node3], quorate: false }
      - command:
          description: The cluster has fenced node3
          on: node1
          run: stonith_admin --history=node3 --verbose --output-as=xml | grep 'action="\(reboot\|off\)"' || echo "The fencing history has no such event."
          matches: status="success"
      - command: *reservation
      - command:
          description: node3 has not rebooted, but has lost its key
          on: node3
          run: "{{run check-key-removed.sh}}"
    hints:
      - node3 must lose contact with the other nodes, but not with storage. A clean shutdown would not cause fencing.
      - Corosync uses UDP, and iSCSI uses TCP. Drop Corosync's ports on node3, and wait for the other nodes to react.
    undo:
      - description: a running Corosync on node3 (it is stopped instead of isolated)
        on: node3
        run: systemctl stop pacemaker corosync
        redo: systemctl start corosync

  - id: restore
    title: Bring node3 back and return to power fencing
    timeout: 180
    exercise: true
    checks:
      - online: *online
      - absent: { agent: "stonith:fence_mpath" }
      - resource: &power { agent: "stonith:fence_virt", started: once }
      - command:
          description: No key is left on /dev/mapper/reserved
          on: node1
          run: |
            keys=$(sg_persist --no-inquiry --read-keys /dev/mapper/reserved) || exit 1
            grep -o 'NO registered reservation keys' <<< "$keys" || { echo "The LUN still has registered keys."; exit 1; }
      - command:
          description: No node has a reservation key in multipath.conf
          on: nodes
          run: |
            ! grep -sHE '^[^#!]*reservation_key' /etc/multipath.conf /etc/multipath/conf.d/*.conf | grep . &&
                echo "No file sets reservation_key."
    hints:
      - Stop the cluster on node3 before you repair its network. Deleting the fence device does not remove the keys from the LUN.
      - Restart the cluster on node3 without the firewall rule. Enable `fence` and delete `reservation`. Then run `mpathpersist --out --clear` with the key of a registered node. Finally, delete reservation_key from multipath.conf on every node.
    undo:
      - description: the removal of the keys
        on: node1
        run: sg_persist --out --register-ignore --param-sark=1 /dev/disk/by-path/ip-{{storage_ip}}:*-lun-2
        redo: sg_persist --out --clear --param-rk=1 /dev/disk/by-path/ip-{{storage_ip}}:*-lun-2
      - description: the removal of the key from multipath.conf on node2
        on: node2
        run: sed -i '/alias reserved/a reservation_key 0x2' /etc/multipath.conf
        redo: sed -i /reservation_key/d /etc/multipath.conf

  - id: daemon
    title: Run SBD with a shared disk
    syllabus: [lpic/sbd]
    timeout: 180
    checks:
      - command:
          description: The disk's watchdog timeout is at least 20 seconds, and msgwait is at least twice that
          on: node1
          run: "{{run check-sbd-header.sh}}"
      - command: &watching
          description: SBD watches /dev/mapper/sbd and uses the watchdog device with the disk's timeout
          on: nodes
          run: "{{run check-sbd-daemon.sh}}"
      - unit: { name: sbd, active: true, enabled: true, on: nodes }
      - online: *online
    hints:
      - Initialize the disk once. Every node needs the name of the disk and a restart of Corosync, because you cannot start sbd by hand.
      - Run `sbd create` with -1 for the watchdog timeout and -4 for msgwait. On each node, set SBD_DEVICE in /etc/default/sbd and enable the unit sbd.
    undo:
      - description: the multipath device on node2 (the file names one path)
        on: node2
        run: sed -i 's|^SBD_DEVICE=.*|SBD_DEVICE=/dev/sda|' /etc/default/sbd
        redo: sed -i 's|^SBD_DEVICE=.*|SBD_DEVICE=/dev/mapper/sbd|' /etc/default/sbd

  - id: levels
    title: Use SBD when power fencing fails
    syllabus: [lpic/sbd, lpic/quorum-fencing]
    timeout: 180
    checks:
      - resource: { agent: "stonith:fence_sbd", started: once }
      - command:
          description: fence_sbd writes to /dev/mapper/sbd, and Pacemaker waits for it longer than msgwait
          on: node1
          run: "{{run check-sbd-fence-device.sh}}"
      - command:
          description: For every node, the first fencing level is fence_virt and the second is fence_sbd
          on: node1
          run: "{{run describe-fencing-levels.sh}}"
          matches: '^(node\d is fenced by fence_virt, then fence_sbd\.\s*){3}$'
      - command:
          description: After a reset, SBD delays the start of the cluster for at least msgwait, without timing out
          on: nodes
          run: "{{run check-sbd-delay.sh}}"
      - fencing: *fencing
      - use: pacemaker/quorum-enforced
      - failover: {}
    hints:
      - The sbd daemon only receives messages. Pacemaker needs a fence device that sends them, and an order in which to try its two devices.
      - Create a fence_sbd device with devices=/dev/mapper/sbd. Put `fence` on level 1 and the new device on level 2, for all nodes. On each node, set SBD_DELAY_START in /etc/default/sbd, and set TimeoutStartSec with `sudo systemctl edit sbd`.
    undo:
      - description: the second level
        on: node1
        run: cibadmin --delete-all --force --xpath "//fencing-level[@index='2']"
        redo: configuration
      - description: a fencing timeout that is longer than msgwait
        on: node1
        run: |
          crm_resource --resource poison-pill --set-parameter pcmk_reboot_timeout --parameter-value 30s
          crm_resource --wait
        redo: |
          crm_resource --resource poison-pill --set-parameter pcmk_reboot_timeout --parameter-value 120s
          crm_resource --wait
      - description: the start delay on node3
        on: node3
        run: sed -i 's/^SBD_DELAY_START=.*/SBD_DELAY_START=no/' /etc/default/sbd
        redo: sed -i 's/^SBD_DELAY_START=.*/SBD_DELAY_START=50/' /etc/default/sbd
      - description: the longer start timeout on node2
        on: node2
        run: mv /etc/systemd/system/sbd.service.d /run/halab-sbd.service.d && systemctl daemon-reload
        redo: mv /run/halab-sbd.service.d /etc/systemd/system/sbd.service.d && systemctl daemon-reload
      - description: fencing and the quorum policy
        on: node1
        run: "{{run disable-fencing-and-quorum.sh}}"
        redo: configuration
drills:
  - id: poison-pill
    title: The active node is isolated, and power fencing is unavailable
    question:
      text: What becomes of the isolated node?
      choices:
        - It keeps running, but cannot write to the LUNs
        - It is reset, even without power fencing
        - It keeps running until power fencing is back
      answer: It is reset, even without power fencing
    active: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
    fault:
      on: "{{active}}"
      description: The fence_virt device is disabled, and the firewall on {{active}} drops Corosync's traffic
      run: |
        power=$({{run pacemaker/print-resource-id.sh}} fence_virt)
        crm_resource --resource "$power" --meta --set-parameter target-role --parameter-value Stopped > /dev/null
        crm_resource --wait --timeout 40s
        sync
        iptables -I INPUT -p udp --dport 5405:5412 -j DROP
      undo: while iptables -D INPUT -p udp --dport 5405:5412 -j DROP 2> /dev/null; do :; done
    outage: { ping: "{{vip}}", from: storage, minSeconds: 20, maxSeconds: 180 }
    timeout: 240
    then:
      - use: pacemaker/vip-assigned
      - command:
          description: The isolated node has been reset, so its firewall rule is gone
          on: nowhere
          run: iptables --list-rules INPUT
          matches: "5405:5412"
    repair:
      - on: node1
        run: |
          until crm_mon -1 2> /dev/null | grep -qF 'Online: [ node1 node2 node3 ]'; do sleep 3; done
          power=$({{run pacemaker/print-resource-id.sh}} fence_virt)
          crm_resource --resource "$power" --meta --delete-parameter target-role > /dev/null
    after:
      - online: *online
      - resource: *power
      - { use: map-exists, with: { name: reserved } }
      - command: *watching
      - use: pacemaker/vip-assigned
coldStart:
  tasks: [daemon, levels]
  client: { ping: "{{vip}}", from: storage }
takeaways:
  - With SCSI reservations, the storage rejects the writes of a fenced node. The node keeps running, so only the listed LUNs are protected.
  - A node that was fenced by reservations must be unfenced before it runs resources again.
  - With SBD, a node resets itself when it reads a poison pill. The watchdog resets a node that hangs.
  - SBD gives no confirmation. Every fencing action waits for the msgwait timeout, so use it behind a faster method if you have one.
  - The watchdog timeout must cover a path failure, msgwait must cover the watchdog, and the fencing timeout must cover msgwait.
manPages: ["fence_mpath(8)", "mpathpersist(8)", "sg_persist(8)", "sbd(8)", "fence_sbd(8)"]
