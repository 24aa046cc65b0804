# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: split-brain
title: Split brain
minutes: 50
machines: 2
requires: [web-server]
start:
  description: Removing any extra services from the group, and installing a simulated customer on each VM
  steps:
    - on: node1
      run: "{{run remove-slow-services.sh}}"
    - on: node1
      run: |
        # The cleanup may start apache, and only a running resource can be restarted.
        crm_resource --wait --timeout 240
        # A reload is not enough: apache starts the ScriptSock daemon only at startup.
        apache=$(cibadmin --query | xmllint --xpath "string(//primitive[@type='apache']/@id)" -)
        curl -fs --max-time 5 "http://{{vname}}/keep?" > /dev/null || crm_resource --resource "$apache" --restart
    - on: all
      run: |
        systemctl stop customer 2> /dev/null || true
        rm -rf /var/lib/customer /var/tmp/only-here
        {{install customer}} /usr/local/sbin/customer
        {{install customer.service}} /etc/systemd/system/customer.service
        {{install lost-records}} /usr/local/bin/lost-records
        systemctl daemon-reload
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - property: { name: stonith-enabled, is: false }
  - use: drbd-in-sync
  - use: drbd-promoted
  - use: data-mounted
  - use: vip-running
  - use: apache-running
tasks:
  - id: customers
    title: Start the customers
    timeout: 30
    exercise: true
    checks:
      - command: &served
          description: The service acknowledges records from the customer on each VM
          on: all
          run: |
            [ "$(systemctl is-active customer)" = active ] || { echo "No customer is running here."; exit 1; }
            last=$(tail -n 1 /var/lib/customer/acknowledged 2> /dev/null)
            [ -n "$last" ] || { echo "No record was acknowledged here yet."; exit 1; }
            echo "The last one was acknowledged $(($(date +%s) - ${last%% *})) s ago."
          matches: acknowledged -?1?\d s ago
    hints:
      - A customer is already installed on each VM, but it is not running yet.
      - The customer is a systemd unit, customer.service.
    undo:
      - description: the customer on node2
        on: node2
        run: |
          systemctl stop customer
          rm /var/lib/customer/acknowledged
        redo: systemctl start customer

  - id: cut
    title: Block all traffic between the two nodes
    timeout: 240
    exercise: true
    checks:
      - membership: &alone1 { nodes: [node1], quorate: true }
      - membership: &alone2 { nodes: [node2], quorate: true }
      - drbd: { connected: false }
      - command: &everything
          description: Both nodes have the virtual IP, the mounted disk and Apache
          on: nodes
          run: |
            ip -brief address show | grep -q ' {{vip}}/' || { echo "{{vip}} is not here."; exit 1; }
            drbdadm role r0 | grep -q '^Primary' || { echo "The disk is not promoted here."; exit 1; }
            findmnt --source /dev/drbd0 --target /srv/data > /dev/null || { echo "/srv/data is not mounted here."; exit 1; }
            pgrep -x apache2 > /dev/null || { echo "Apache is not running here."; exit 1; }
            echo "All of it is here."
          matches: All of it
      - command: *served
      - command:
          description: Each node has acknowledged a record that it could not replicate
          on: nodes
          run: "{{run check-record-after-cut.sh}}"
    hints:
      - A firewall change is enough. Block only the traffic between the nodes, so that the customers still get through.
      - On node1, use iptables to drop packets from {{node2_ip}} (`-A INPUT -s`) and to that address (`-A OUTPUT -d`). Then give node2 half a minute to react.
    undo:
      - description: the second copy of the service (node2 stops all its resources)
        on: node2
        run: |
          crm_standby --node node2 --update on
          # Wait for the DRBD resource, which is the last to stop.
          for _ in {1..120}; do drbdadm status r0 > /dev/null 2>&1 || break; sleep 1; done
        redo: crm_standby --node node2 --delete

  - id: join
    title: Restore the link and detect the split brain
    timeout: 240
    exercise: true
    checks:
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - use: apache-running
      - drbd: { standalone: true, primary: one-node }
      - command:
          description: DRBD detected a split brain, and was not just disconnected by hand
          on: nodes
          run: |
            case $(drbdadm cstate r0) in
            StandAlone)
                dmesg | grep -o 'Split-Brain detected.*' | tail -n 1 | grep . ||
                    { echo "StandAlone, but the kernel log shows no split brain: somebody ran drbdadm disconnect."; exit 1; } ;;
            WFConnection) echo "This node is waiting for its peer, which has disconnected." ;;
            *) echo "DRBD is $(drbdadm cstate r0) here."; exit 1 ;;
            esac
    hints:
      - Remove the firewall rules that you added. Then check the cluster status, but do not rely on it alone.
      - "`sudo iptables -F` flushes all firewall rules. After half a minute, crm_mon shows a healthy cluster, but /proc/drbd shows the problem."

  - id: look
    title: Inspect the victim's data and save its unique records
    timeout: 30
    exercise: true
    checks:
      - command:
          description: On the passive node, /var/tmp/only-here lists every record that was acknowledged there and is missing from the service
          on: one-node
          run: "{{run check-rescued-records.sh}}"
      - command:
          description: /var/tmp/only-here lists no record that the service already has
          on: nodes
          run: "{{run check-only-unique-records.sh}}"
      - command:
          description: DRBD's backing device is no longer mounted
          on: nodes
          run: |
            at=$(findmnt --noheadings --output TARGET --source /dev/vdb)
            [ -z "$at" ] || { echo "/dev/vdb is mounted on $at, so DRBD cannot attach it."; exit 1; }
            echo "/dev/vdb is not mounted."
    hints:
      - DRBD allows no access to a secondary. But once DRBD is stopped, its backing device is an ordinary disk with an ordinary file system.
      - Put the passive node in standby, so that the cluster stops DRBD there. Mount /dev/vdb read-only and without replaying the journal (`-t ext4 -o ro,noload`). Compare the two sorted lists with comm(1). Then unmount the disk, or DRBD cannot start.
    undo:
      - description: half of the records in the copy
        on: nodes
        run: |
          if [ -e /var/tmp/only-here ]; then
              cp /var/tmp/only-here /run/halab-kept
              sed -i 2~2d /var/tmp/only-here
          fi
        redo: |
          if [ -e /var/tmp/only-here ]; then cp /run/halab-kept /var/tmp/only-here; fi
      - description: the comparison (the file also has the service's records)
        on: nodes
        run: |
          if [ -e /var/tmp/only-here ]; then
              cp /var/tmp/only-here /run/halab-kept
              curl -fsS --max-time 10 http://{{vname}}/records/all.txt >> /var/tmp/only-here
          fi
        redo: |
          if [ -e /var/tmp/only-here ]; then cp /run/halab-kept /var/tmp/only-here; fi
      - description: the unmount
        on: nodes
        run: |
          findmnt --source /dev/drbd0 --target /srv/data > /dev/null ||
              mount -t ext4 -o ro,noload /dev/vdb /mnt/other
        redo: |
          if mountpoint --quiet /mnt/other; then umount /mnt/other; fi

  - id: discard
    title: Discard the victim's changes
    syllabus: [lpic/recovery, lpic/drbd-restore]
    timeout: 120
    exercise: true
    checks:
      - standby: { nodes: none }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - use: drbd-promoted
      - use: apache-running
    hints:
      - First bring the node back, so that DRBD runs on it. The peers will not reconnect until you tell the victim to discard its changes.
      - Take the victim (the node without the service) out of standby. Run `drbdadm disconnect` and `drbdadm connect --discard-my-data` there. If the survivor is disconnected too, reconnect it with `drbdadm adjust`.
    undo:
      - description: the DRBD connection
        on: node2
        run: drbdadm disconnect r0
        redo: drbdadm adjust r0

  - id: count
    title: Count the lost records and restore them
    timeout: 30
    exercise: true
    checks:
      - use: records-kept
    hints:
      - "Run `lost-records` on each VM to see what is missing. You saved those records, and the service accepts records from any client."
      - Turn each line of /var/tmp/only-here into a URL, and request it with curl. A shell loop or xargs(1) can do that.
    undo:
      - description: one acknowledged record
        on: node2
        run: echo "0 200235959" >> /var/lib/customer/acknowledged
        redo: sed -i '/^0 /d' /var/lib/customer/acknowledged
drills:
  - id: pulled-cable
    title: The active node's cable is pulled
    question:
      text: What happens to the records that the service acknowledges?
      choices:
        - All survive, because the isolated node stops serving
        - All survive, because DRBD merges them afterwards
        - Some are lost, because both nodes serve customers
      answer: Some are lost, because both nodes serve customers
    compare: "pulled cable, apache on DRBD: without fencing, and with fencing and a quorum device"
    active: { agent: "ocf:heartbeat:apache" }
    fault: { kind: unplug, on: "{{active}}" }
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 300, minSeconds: 5 }
    timeout: 240
    hold: 20
    then:
      - membership: *alone1
      - membership: *alone2
      - command: *everything
      - command: *served
    repair:
      - on: all
        run: |
          # Records that were lost in an earlier split brain do not count for this drill.
          [ -e /var/lib/customer/acknowledged ] || exit 0
          awk -v since="$since" '$1 >= since' /var/lib/customer/acknowledged > /run/halab-notes
          cp /run/halab-notes /var/lib/customer/acknowledged
      - on: nodes
        run: "{{run wait-for-both-nodes.sh}}"
      - on: nodes
        run: "{{run discard-secondary-changes.sh}}"
      - on: nodes
        run: "{{run reconnect-primary.sh}}"
    after:
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - use: apache-running
      - command:
          description: Records that the victim acknowledged are lost
          on: one-node
          run: |
            ! findmnt --source /dev/drbd0 --target /srv/data > /dev/null || { echo "The data of this node was kept."; exit 1; }
            lost-records
          matches: "^Acknowledged, and gone: \\d+"
        proves: data-lost
takeaways:
  - When the link fails and fencing is disabled, each node wrongly assumes that its peer is dead.
  - A split brain shows no symptoms while it lasts. Afterwards, crm_mon shows a healthy cluster, and only DRBD reveals the damage.
  - Before you discard the victim's changes, inspect them and keep a copy.
  - To recover, disconnect the victim, make it secondary, and connect it with --discard-my-data. Then reconnect the survivor.
manPages: ["drbdadm(8)", "drbd.conf-8.4(5)", "journalctl(1)", "iptables(8)", "ext4(5)", "comm(1)"]
