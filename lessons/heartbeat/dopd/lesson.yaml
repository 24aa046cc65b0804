# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: dopd
title: DRBD resource-level fencing with dopd
minutes: 25
machines: 2
requires: [drbddisk]
entry:
  - ha-cf: &ha-cf { nodes: all, auto-failback: false }
  - heartbeat-members: &members { nodes: all }
  - drbd: &in-sync { connected: true, disk: UpToDate, primary: one-node }
  - mount: &mounted { target: /srv/data, source: /dev/drbd0, on: one-node, managed: true }
tasks:
  - id: daemon
    title: Start dopd from ha.cf
    timeout: 90
    checks:
      - command:
          description: ha.cf starts dopd and allows it to use Heartbeat's API
          on: nodes
          run: |
            grep -qE '^\s*respawn\s+hacluster\s+\S+/dopd\b' /etc/ha.d/ha.cf || { echo "ha.cf does not start dopd as hacluster."; exit 1; }
            grep -qE '^\s*apiauth\s+dopd\s.*(uid=\S*hacluster|gid=\S*haclient)' /etc/ha.d/ha.cf || { echo "ha.cf has no apiauth directive for dopd and its user."; exit 1; }
            echo "Both directives are present."
      - ha-cf: *ha-cf
      - use: dopd-running
      - heartbeat-members: *members
    hints:
      - Both directives go in ha.cf, which Heartbeat does not reread by itself.
      - Add `respawn USER PROGRAM` and `apiauth CLIENT gid=GROUP uid=USER` to ha.cf on both nodes. Then reload Heartbeat.
    undo:
      - description: the apiauth directive on node2
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf '/^apiauth/d'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"

  - id: handler
    title: Configure the fencing policy and its handler
    timeout: 60
    checks:
      - command:
          description: dopd may run drbdsetup-84 and drbdmeta as root, and other users may not
          on: nodes
          run: "{{run check-dopd-permissions.sh}}"
      - use: drbd-fencing-enabled
      - use: drbd-calls-dopd
      - use: dopd-running
      - drbd: *in-sync
      - failover: {}
    hints:
      - dopd needs permission to change the state of a disk. DRBD needs a policy that says when to contact dopd, and a handler that does so.
      - Run dpkg-statoverride for drbdsetup-84 and drbdmeta. In /etc/drbd.d/r0.res, add `fencing resource-only;` to the `disk` section, and add a `handlers` section with `fence-peer`. Then run `drbdadm adjust r0`.
    undo:
      - description: the setuid bit of drbdsetup-84 on node2
        on: node2
        run: chmod u-s /usr/lib/drbd/drbdsetup-84
        redo: chmod u+s /usr/lib/drbd/drbdsetup-84
      - description: the group restriction in the override on node2 (only chmod has set it)
        on: node2
        run: dpkg-statoverride --force-statoverride-add --add root haclient 4755 /usr/sbin/drbdmeta
        redo: dpkg-statoverride --force-statoverride-add --add root haclient 4750 /usr/sbin/drbdmeta
      - description: the policy in the running DRBD on node1
        on: node1
        run: drbdsetup disk-options 0 --fencing=dont-care
        redo: drbdadm adjust r0
      - description: the handler on node2
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/drbd.d/r0.res /fence-peer/d
        redo: "{{run pacemaker/restore-file.sh}} /etc/drbd.d/r0.res"

  - id: outdate
    title: Cut only the replication link
    timeout: 60
    exercise: true
    checks:
      - drbd: { connected: false, primary: one-node }
      - command:
          description: The secondary's disk is Outdated
          on: one-node
          run: echo "The roles are $(drbdadm role r0), and the disks are $(drbdadm dstate r0)."
          matches: Secondary/Unknown, and the disks are Outdated/
      - command:
          description: A firewall rule on the primary blocks DRBD's port
          on: one-node
          run: "{{run describe-drbd-firewall.sh}}"
          matches: Primary, and a rule blocks
      - heartbeat-members: *members
      - mount: *mounted
    hints:
      - Heartbeat must keep working, so block only DRBD's traffic. Which port does r0.res use?
      - On the primary, reject incoming TCP packets to and from port 7789. DRBD notices within about 10 seconds.
    undo:
      - description: the firewall rules (DRBD was disconnected by hand)
        on: nodes
        run: |
          if mountpoint --quiet /srv/data; then
              drbdadm disconnect r0
              iptables -F
          fi
        redo: |
          if mountpoint --quiet /srv/data; then
              iptables -A INPUT -p tcp --dport 7789 -j REJECT --reject-with tcp-reset
              iptables -A INPUT -p tcp --sport 7789 -j REJECT --reject-with tcp-reset
              drbdadm connect r0
          fi

  - id: resync
    title: Restore the replication link
    timeout: 90
    exercise: true
    checks:
      - command:
          description: No firewall rule blocks DRBD's port
          on: nodes
          run: "{{run describe-drbd-firewall.sh}}"
          matches: no rule blocks
      - drbd: *in-sync
      - use: dopd-running
      - mount: *mounted
      - use: drbd-fencing-enabled
      - use: drbd-calls-dopd
    hints:
      - DRBD keeps trying to reconnect, so you only need to let its traffic through again.
      - Remove both firewall rules on the primary. iptables deletes one rule with -D, and all rules with -F.
    undo:
      - description: the removal of every rule (one still rejects new connections)
        on: node1
        run: iptables -A INPUT -p tcp --syn --dport 7789 -j REJECT --reject-with tcp-reset
        redo: iptables -F
drills:
  - id: power-cut
    title: Cut the power to the DRBD primary while dopd is configured
    question:
      text: dopd cannot reach a node that has no power. What does the survivor do?
      choices:
        - It stays secondary until its peer is back
        - It marks its own disk as Outdated
        - It becomes primary and mounts the disk
      answer: It becomes primary and mounts the disk
    active: { address: "{{vip}}" }
    fault: { power-off: "{{active}}" }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 240, minSeconds: 0 }
    timeout: 240
    then:
      - drbd: { connected: false, primary: one-node }
      - mount: *mounted
    after:
      - heartbeat-members: *members
      - drbd: *in-sync
      - use: dopd-running
      - mount: *mounted
coldStart:
  start: [{ on: nodes, run: "{{run start-after-drbd.sh}}" }]
  tasks: [daemon, handler]
  client: { command: test -s /srv/data/history, from: active }
takeaways:
  - If only the replication link fails, a later takeover can promote a stale secondary. STONITH does not prevent this.
  - When a primary loses its peer, DRBD runs the fence-peer handler, and dopd marks the peer's disk as Outdated.
  - DRBD refuses to promote an Outdated disk. The service then stays down instead of running on old data.
  - dopd needs a Heartbeat communication path that is independent of the replication link.
manPages: ["drbd.conf-8.4(5)", "ha.cf(5)", "dpkg-statoverride(1)"]
