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
      - command: &dopd-runs
          description: dopd is running
          on: nodes
          run: |
            pgrep -x -u hacluster dopd > /dev/null || { echo "No dopd process is running as hacluster."; exit 1; }
            echo "dopd is running as hacluster."
      - heartbeat-members: *members
    hints:
      - Heartbeat starts dopd in the same way as ipfail. dopd also needs permission to send messages through Heartbeat.
      - Add a respawn directive and an apiauth directive to ha.cf on both nodes. Then reload Heartbeat.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo tee -a /etc/ha.d/ha.cf <<END
        respawn hacluster /usr/libexec/heartbeat/dopd
        apiauth dopd gid=haclient uid=hacluster
        END
        $ sudo /usr/libexec/heartbeat/heartbeat -r
        ```
    solution:
      common:
        - on: nodes
          run: |
            sed -i -E '/^\s*(respawn|apiauth)\s.*dopd/d' /etc/ha.d/ha.cf
            echo 'respawn hacluster /usr/libexec/heartbeat/dopd' >> /etc/ha.d/ha.cf
            echo 'apiauth dopd gid=haclient uid=hacluster' >> /etc/ha.d/ha.cf
            /usr/libexec/heartbeat/heartbeat -r
    undo:
      - description: the apiauth directive on node2
        on: node2
        run: |
          cp --preserve /etc/ha.d/ha.cf /run/halab-kept
          sed -i '/^apiauth/d' /etc/ha.d/ha.cf
        redo: cp --preserve /run/halab-kept /etc/ha.d/ha.cf

  - id: handler
    title: Configure the fencing policy and its handler
    timeout: 60
    checks:
      - command:
          description: dopd may run drbdsetup-84 and drbdmeta as root, and other users may not
          on: nodes
          run: |
            for program in /usr/lib/drbd/drbdsetup-84 /usr/sbin/drbdmeta; do
                found=$(stat --format='%U:%G %A' $program)
                [[ $found = root:haclient\ -??s??x??- ]] || { echo "$program is $found."; exit 1; }
            done
            echo "Both programs are setuid root for the group haclient."
      - command:
          description: DRBD has a fencing policy, in its configuration file and at run time
          on: nodes
          run: |
            # Unlike "drbdadm dump r0", a dry run includes the settings of the common section.
            policy() { grep -oP 'fencing[=\s]+\K[a-z-]+' || echo dont-care; }
            echo "configured: $(drbdadm --dry-run attach r0 2> /dev/null | policy), running: $(drbdsetup show r0 | policy)"
          matches: "configured: resource-\\S+, running: resource-"
      - command:
          description: DRBD runs drbd-peer-outdater when it loses its peer
          on: nodes
          run: |
            program=$(drbdadm --dry-run fence-peer r0 2> /dev/null | grep -oP '^/bin/sh -c \K[^\\ ]+')
            [ -n "$program" ] || { echo "r0 has no fence-peer handler."; exit 1; }
            echo "The handler is $program."
          matches: /drbd-peer-outdater\.
      - command: *dopd-runs
      - drbd: *in-sync
      - failover: {}
    hints:
      - dopd needs permission to change the state of a disk. DRBD needs a policy that says when to contact dopd, and a handler that does so.
      - Run dpkg-statoverride for drbdsetup-84 and drbdmeta. In /etc/drbd.d/r0.res, add `fencing resource-only;` to the `disk` section, and add a `handlers` section with `fence-peer`. Then run `drbdadm adjust r0`.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo dpkg-statoverride --add --update root haclient 4750 \
            /usr/lib/drbd/drbdsetup-84
        $ sudo dpkg-statoverride --add --update root haclient 4750 \
            /usr/sbin/drbdmeta
        $ sudo sed -i 's/disk *{/& fencing resource-only;/' /etc/drbd.d/r0.res
        $ sudo sed -i '/meta-disk/r /dev/stdin' /etc/drbd.d/r0.res <<END
            handlers {
                fence-peer "/usr/libexec/heartbeat/drbd-peer-outdater -t 5";
            }
        END
        $ sudo drbdadm adjust r0
        ```
    solution:
      common:
        - on: nodes
          run: &configure |
            for program in /usr/lib/drbd/drbdsetup-84 /usr/sbin/drbdmeta; do
                dpkg-statoverride --quiet --force-statoverride-add --add --update root haclient 4750 $program
            done
            # Write the whole file, to replace any earlier attempt.
            cat > /etc/drbd.d/r0.res <<END
            resource r0 {
                device    /dev/drbd0;
                disk      /dev/vdb;
                meta-disk internal;
                handlers {
                    fence-peer "/usr/libexec/heartbeat/drbd-peer-outdater -t 5";
                }
                startup { wfc-timeout 30; degr-wfc-timeout 30;
                          outdated-wfc-timeout 20; }
                net  { protocol C; }
                disk { fencing resource-only; c-plan-ahead 0; resync-rate 40M; }
                on node1 { address {{node1_ip}}:7789; }
                on node2 { address {{node2_ip}}:7789; }
            }
            END
            drbdadm adjust r0
    undo:
      - description: the setuid bit of drbdsetup-84 on node2
        on: node2
        run: chmod u-s /usr/lib/drbd/drbdsetup-84
        redo: chmod u+s /usr/lib/drbd/drbdsetup-84
      - description: the policy in the running DRBD on node1
        on: node1
        run: drbdsetup disk-options 0 --fencing=dont-care
        redo: *configure
      - description: the handler on node2
        on: node2
        run: sed -i '/fence-peer/d' /etc/drbd.d/r0.res
        redo: *configure

  - id: outdate
    title: Cut the replication link and watch dopd outdate the secondary
    timeout: 60
    exercise: true
    checks:
      - drbd: { connected: false, primary: one-node }
      - command:
          description: The secondary's disk is Outdated
          on: one-node
          run: echo "$(drbdadm role r0) $(drbdadm dstate r0)"
          matches: ^Secondary/Unknown Outdated/
      - heartbeat-members: *members
      - mount: *mounted
    hints:
      - Heartbeat must keep working, so block only DRBD's traffic. Which port does r0.res use?
      - On the primary, reject incoming TCP packets to and from port 7789. DRBD notices within about 10 seconds.
      - |
        On the primary:

        ```text on=active
        $ sudo iptables -A INPUT -p tcp --dport 7789 \
            -j REJECT --reject-with tcp-reset
        $ sudo iptables -A INPUT -p tcp --sport 7789 \
            -j REJECT --reject-with tcp-reset
        ```
    solution:
      common:
        - on: nodes
          run: |
            iptables -F
            findmnt /srv/data > /dev/null || exit 0
            iptables -A INPUT -p tcp --dport 7789 -j REJECT --reject-with tcp-reset
            iptables -A INPUT -p tcp --sport 7789 -j REJECT --reject-with tcp-reset

  - id: resync
    title: Restore the replication link
    timeout: 90
    exercise: true
    checks:
      - drbd: *in-sync
      - command: *dopd-runs
      - mount: *mounted
    hints:
      - DRBD keeps trying to reconnect, so you only need to let its traffic through again.
      - Remove both firewall rules on the primary.
      - |
        On the primary:

        ```text on=active
        $ sudo iptables -F
        ```
    solution:
      common:
        - on: nodes
          run: iptables -F
drills:
  - id: power-cut
    title: Cut the power to the DRBD primary while dopd is configured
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
      - command: *dopd-runs
      - mount: *mounted
takeaways:
  - If only the replication link fails, a later takeover can promote a stale secondary. STONITH does not prevent this.
  - When a primary loses its peer, DRBD runs the fence-peer handler, and dopd marks the peer's disk as Outdated.
  - DRBD refuses to promote an Outdated disk. The service then stays down instead of running on old data.
  - dopd needs a Heartbeat communication path that is independent of the replication link.
manPages: ["drbd.conf-8.4(5)", "ha.cf(5)", "dpkg-statoverride(1)"]
