# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: auto-failback
title: Failback and auto_failback
minutes: 15
machines: 2
requires: [haresources]
entry:
  - heartbeat-members: { nodes: all }
  - haresources: { ip: "{{vip}}", preferred-node: node1 }
  - address: { ip: "{{vip}}", on: one-node, managed: true }
tasks:
  - id: stay
    title: Turn off automatic failback
    timeout: 90
    checks:
      - ha-cf: { nodes: all, auto-failback: false }
      - heartbeat-members: { nodes: all }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
    hints:
      - You set this directive when you first wrote ha.cf. Change it on both nodes.
      - Set auto_failback to off in ha.cf. Heartbeat read the file at startup, so tell it to reload its configuration. You do not have to stop Heartbeat.
    undo:
      - description: auto_failback off on node2
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf 's/^auto_failback.*/auto_failback on/'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"
      - description: a reload after the last change to ha.cf
        on: node1
        run: touch /etc/ha.d/ha.cf
        redo: /usr/libexec/heartbeat/heartbeat -r
      - description: the auto_failback line on node1 (omitting it does not mean "off")
        on: node1
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf '/^auto_failback/d'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"

  - id: gone
    title: Stop and start Heartbeat on node1
    timeout: 90
    exercise: true
    checks:
      - heartbeat-members: { nodes: all }
      - address: { ip: "{{vip}}", on: node2, managed: true }
      - command:
          description: Heartbeat on node1 has been stopped and started since you changed ha.cf
          on: node1
          run: |
            started=$(systemctl show --timestamp=unix --value --property=ActiveEnterTimestamp heartbeat)
            if [ "0${started#@}" -ge "$(stat --format=%Y /etc/ha.d/ha.cf)" ]; then
                echo "It was last started after ha.cf was changed."
            else
                echo "It has not been started since ha.cf was changed."
            fi
          matches: last started after
    hints:
      - Use systemctl for both steps. The address must come up on node2 before you start Heartbeat again.
      - Stop the heartbeat service on node1, check that node2 has the address, and then start the service again.

  - id: fetch
    title: Fail back to node1 manually
    timeout: 90
    exercise: true
    checks:
      - address: { ip: "{{vip}}", on: node1, managed: true }
    hints:
      - Use the same command as in the previous lesson. With auto_failback off, the address does not return by itself.
      - Run hb_takeover on node1, with the argument that selects node1's own resource groups.
drills:
  - id: power-cut
    title: Cut the power to node1, then restore it
    question:
      text: haresources still prefers node1. Where is the address once node1 has rejoined?
      choices:
        - On node1
        - On node2
        - On neither node
      answer: On node2
    active: { address: "{{vip}}" }
    fault: { power-off: node1 }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 90, minSeconds: 0 }
    timeout: 90
    then:
      - address: { ip: "{{vip}}", on: node2, managed: true }
    after:
      - heartbeat-members: { nodes: all }
      - address: { ip: "{{vip}}", on: node2, managed: true }
takeaways:
  - With auto_failback off, a returning node does not cause a second outage. You decide when to fail back.
  - Heartbeat reads ha.cf at startup. "heartbeat -r" reloads the file without moving any resources.
  - haresources names only the preferred node. Use cl_status and ip to find out where the address is now.
manPages: ["ha.cf(5)", "cl_status(1)", "hb_takeover(1)"]
