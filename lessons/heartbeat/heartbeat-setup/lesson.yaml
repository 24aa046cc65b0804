# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: heartbeat-setup
title: "Setting up Heartbeat: ha.cf and authkeys"
minutes: 20
machines: 2
requires: [node-setup]
start:
  description: Patching Heartbeat's scripts so that no request gets lost
  steps:
    - on: nodes
      # hb_takeover, hb_standby and Heartbeat's own scripts send each message to a FIFO in several writes. The
      # reader is interrupted once a second and may mistake a fragment for a complete message ("Message with
      # zero fields"). dd sends the message in a single write.
      run: |
        sed -i '/HA_FIFO/s/| cat - >>/| dd bs=4k iflag=fullblock status=none >>/' /etc/ha.d/shellfuncs
        grep -q iflag=fullblock /etc/ha.d/shellfuncs
entry:
  - hosts: { name: node1, ip: "{{node1_ip}}", on: all }
  - hosts: { name: node2, ip: "{{node2_ip}}", on: all }
tasks:
  - id: ha-cf
    title: Configure the nodes and timeouts in ha.cf
    checks:
      - ha-cf: { nodes: all, auto-failback: true }
    hints:
      - Each node has its own /etc/ha.d/ha.cf, and the two copies can be identical. ha.cf(5) describes every directive.
      - The file needs four timing values, a UDP port, a communication path to each node, both node names and an auto_failback setting. udpport must come before the ucast lines.
    undo:
      - description: node2 in the node list
        on: node1
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf 's/^node .*/node node1 backup/'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"
      - description: the communication path to node2
        on: node1
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf '/^ucast .*{{node2_ip}}/d'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"
      - description: udpport before the ucast lines
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf -e '/^udpport/d' -e '$a udpport 694'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"
      - description: an initdead that allows for a slow boot
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf 's/^initdead.*/initdead 10/'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"
      - description: the same deadtime on both nodes
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf 's/^deadtime.*/deadtime 12/'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"
      - description: an auto_failback setting
        on: node1
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf '/^auto_failback/d'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"
      - description: auto_failback on (it is off on both nodes)
        on: nodes
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf 's/^auto_failback.*/auto_failback off/'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"

  - id: authkeys
    title: Set the same authentication key on both nodes
    checks:
      - authkeys: { nodes: all }
      - command:
          description: authkeys belongs to root on both nodes
          on: nodes
          run: stat --dereference --format='The owner is %U.' /etc/ha.d/authkeys
          matches: is root\.
    hints:
      - The file is /etc/ha.d/authkeys. It has two lines, and Heartbeat is strict about its permissions.
      - "The first line selects a key by number. The second line defines that key: its number, signature method and secret. Use the same secret on both nodes, and set the file's mode to 600."
    undo:
      - description: mode 600 on authkeys
        on: node2
        run: chmod 644 /etc/ha.d/authkeys
        redo: chmod 600 /etc/ha.d/authkeys
      - description: the same key on both nodes
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/authkeys 's/sha1 .*/sha1 another-secret/'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/authkeys"
      - description: a secret key (authkeys uses only a CRC checksum)
        on: nodes
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/authkeys 's/sha1 .*/crc/'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/authkeys"
      - description: root as the owner of authkeys
        on: node2
        run: chown nobody /etc/ha.d/authkeys
        redo: chown root /etc/ha.d/authkeys

  - id: start
    title: Start Heartbeat on both nodes
    syllabus: [lpic/other-stacks]
    timeout: 90
    checks:
      - ha-cf: { nodes: all }
      - authkeys: { nodes: all }
      - heartbeat-members: { nodes: all }
    hints:
      - Heartbeat is an ordinary systemd service. If it fails to start, `sudo journalctl -u heartbeat -n 20` gives the reason. If it was already running when you edited its files, restart it.
      - Heartbeat needs a third file, /etc/ha.d/haresources, which may be empty. Create it, then start the heartbeat service on both nodes.
    undo:
      - description: Heartbeat on node2
        on: node2
        run: systemctl stop heartbeat
        redo: systemctl start heartbeat
      - description: a reload after the last change to ha.cf
        on: node1
        run: touch /etc/ha.d/ha.cf
        redo: /usr/libexec/heartbeat/heartbeat -r
drills:
  - id: hiccup
    title: Freeze Heartbeat on node2 for six seconds
    question:
      text: What does node1 do?
      choices:
        - It notices nothing
        - It only logs a warning
        - It declares node2 dead
      answer: It only logs a warning
    fault:
      on: node2
      description: Heartbeat on node2 was frozen for six seconds, as if the node were overloaded.
      run: |
        systemctl kill --signal=STOP heartbeat
        sleep 6
        systemctl kill --signal=CONT heartbeat
      undo: systemctl kill --signal=CONT heartbeat
    timeout: 60
    then:
      - command:
          description: Heartbeat on node1 has logged a late heartbeat from node2
          on: node1
          run: |
            journalctl --boot --unit=heartbeat --grep='Late heartbeat.*node2' --lines=1 --output=cat --no-pager ||
                echo "The journal has no such warning."
          matches: Late heartbeat
      - heartbeat-members: { nodes: all }
    never:
      - heartbeat-members: { nodes: [node1] }
    after:
      - heartbeat-members: { nodes: all }
  - id: power-cut
    title: Cut the power to node2
    question:
      text: node1 cannot verify that node2 is off. What does it do?
      choices:
        - It declares node2 dead anyway
        - It waits for your confirmation
        - It leaves the cluster too
      answer: It declares node2 dead anyway
    fault: { power-off: node2 }
    timeout: 60
    then:
      - heartbeat-members: { nodes: [node1] }
    after:
      - heartbeat-members: { nodes: all }
takeaways:
  - A heartbeat is a small packet that says "I am alive". Heartbeat has no other way to tell whether a node is up.
  - "deadtime is a trade-off. If it is too short, healthy nodes are declared dead. If it is too long, clients wait longer for a takeover."
  - A node that has just started waits for initdead instead of deadtime, so that it does not mistake a slow network for a dead peer.
  - If the keys differ, the nodes reject each other's heartbeats and both start every service. This is a split brain.
manPages: ["heartbeat(8)", "ha.cf(5)", "authkeys(5)", "cl_status(1)"]
