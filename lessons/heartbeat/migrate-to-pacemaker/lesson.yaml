# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: migrate-to-pacemaker
title: Migrating from Heartbeat to Pacemaker
minutes: 45
machines: 2
requires: [monitoring-and-stonith]
start:
  description: Disabling the service monitor and removing meatware from ha.cf
  steps:
    - on: nodes
      run: "{{run remove-monitor-and-meatware.sh}}"
entry:
  - ha-cf: { nodes: all, auto-failback: false }
  - heartbeat-members: { nodes: all }
  - haresources: { ip: "{{vip}}", preferred-node: node1 }
  - address: { ip: "{{vip}}", on: one-node, managed: true }
  - drbd: { connected: true, disk: UpToDate, primary: one-node }
tasks:
  - id: stuck
    title: See how Heartbeat handles a failed stop
    timeout: 240
    exercise: true
    checks:
      - command:
          description: node1 went down while it was handing over its resources
          on: node2
          run: |
            script=/etc/ha.d/resource.d/stuck
            [ -e $script ] || { echo "There is no $script here."; exit 1; }
            journalctl --quiet --unit=heartbeat --since="@$(stat --format=%Y $script)" \
                --grep='Cancelling pending standby' --lines=1 --output=cat | grep . ||
                echo "The Heartbeat log on node2 shows no cancelled standby request."
          matches: Cancelling pending standby
      - command:
          description: haresources no longer contains the resource that cannot stop
          on: nodes
          run: |
            grep -w stuck /etc/ha.d/haresources || echo "haresources is clean."
          matches: is clean
      - heartbeat-members: { nodes: all }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
      - use: pacemaker/page-served
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
    hints:
      - Write a resource script whose stop action fails, and append it to node1's group. Let Heartbeat start it on node1, then put node1 in standby.
      - The lesson text has the script. hb_takeover all starts it, and hb_standby tries to stop it. Afterwards, remove it from haresources on both nodes and start Heartbeat on node1 again.

  - id: goodbye
    title: Stop and disable Heartbeat
    timeout: 120
    checks:
      - unit: &no-heartbeat { name: heartbeat.service, active: false, enabled: false, on: nodes }
      - unit: &no-drbd-unit { name: drbd.service, enabled: false, on: nodes }
      - address: { ip: "{{vip}}", on: nowhere }
      - address: { ip: "{{vip2}}", on: nowhere }
      - drbd: { connected: true, disk: UpToDate, primary: none }
      - use: pacemaker/drbd-fencing-handlers
      - use: drbd-fencing-enabled
    hints:
      - Two cluster managers must not control the same service. Heartbeat has to release its resources on both nodes and must not start at boot. DRBD must not start at boot either, because Pacemaker will start it.
      - Run systemctl disable --now heartbeat on one node after the other. Disable drbd without --now, because the disks can stay connected. Then replace the handler in /etc/drbd.d/r0.res.
    undo:
      - description: Heartbeat disabled at boot
        on: node2
        run: systemctl enable --quiet --no-reload heartbeat
        redo: systemctl disable --quiet --no-reload heartbeat
      - description: the virtual IPs released (one was added by hand)
        on: node1
        run: ip address add {{vip}}/{{prefix}} dev {{device}}
        redo: ip address del {{vip}}/{{prefix}} dev {{device}}
      - description: DRBD's fencing policy and handler on node2
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/drbd.d/r0.res '/fence-peer/d; s/fencing resource-only;//'
        redo: "{{run pacemaker/restore-file.sh}} /etc/drbd.d/r0.res"

  - id: members
    title: Start Corosync and Pacemaker
    timeout: 120
    checks:
      - corosync-conf: { nodes: [node1, node2], two-node: true }
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
    hints:
      - /etc/corosync/corosync.conf replaces ha.cf, and the lesson text has the complete file. Then start two services on both nodes.
      - Create the same file on both nodes, then start corosync and pacemaker. The nodes take about half a minute to come online.
    undo:
      - description: Pacemaker on node2
        on: node2
        run: systemctl stop pacemaker
        redo: systemctl start pacemaker

  - id: same-service
    title: Run the same service under Pacemaker
    timeout: 240
    checks:
      - promoted: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 }, monitor: true }
      - resource: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data }, started: once, on: one-node, monitor: true }
      - mount: { target: /srv/data, source: /dev/drbd0, on: one-node }
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, on: one-node, monitor: true }
      - resource: &apache { agent: "systemd:apache2", started: once, on: one-node, monitor: true }
      - ordered: { first: { agent: "ocf:linbit:drbd" }, then: &data { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } }, action: promote }
      - colocated: { resource: *data, with: { agent: "ocf:linbit:drbd" }, role: Promoted }
      - ordered: { first: *data, then: { agent: "systemd:apache2" } }
      - colocated: { resource: { agent: "systemd:apache2" }, with: *data }
      - colocated: { resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }, with: { agent: "ocf:linbit:drbd" }, role: Promoted }
      - use: pacemaker/page-served
      - unit: *no-heartbeat
      - unit: *no-drbd-unit
      - use: drbd-fencing-enabled
      - use: pacemaker/drbd-fencing-handlers
      - failover: {}
    hints:
      - Each entry in the haresources line becomes a resource with a monitor operation, and the line becomes a group. DRBD stays outside the group, because it runs on both nodes.
      - The lesson text has the complete configuration for crmsh. Load it on one node, and Pacemaker replicates it to the other.
    undo:
      - description: Apache's monitor operation
        on: node1
        run: cibadmin --delete --xpath "//primitive[@type='apache2']/operations/op[@name='monitor']"
        redo: configuration
      - description: the order constraint that waits for the promotion
        on: node1
        run: cibadmin --delete-all --force --xpath "//rsc_order"
        redo: configuration
      - description: the colocation with the promoted DRBD instance
        on: node1
        run: cibadmin --delete-all --force --xpath "//rsc_colocation"
        redo: configuration
      - description: the address in the group
        on: node1
        run: "{{run ungroup-address.sh}}"
        redo: configuration
drills:
  - id: apache-ends
    title: Apache exits under Pacemaker
    question:
      text: What does Pacemaker do?
      choices:
        - It starts Apache again
        - It reports the failure and waits
        - It notices nothing
      answer: It starts Apache again
    active: { address: "{{vip}}" }
    compare: apache crashes
    fault:
      on: "{{active}}"
      description: Apache was terminated on the node that has the virtual IP.
      run: pkill -x apache2
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 90, minSeconds: 0 }
    timeout: 90
    then:
      - resource: *apache
      - { use: pacemaker/page-served, with: { from: nodes } }
    after:
      - online: { nodes: all, dc: true }
      - resource: *apache
coldStart:
  start: [{ on: nodes, run: systemctl start corosync pacemaker }]
  tasks: [members, same-service]
  client: { command: "curl -fsS --max-time 3 http://{{vname}}/", from: storage }
takeaways:
  - After a failed stop, no other node can safely take over. Heartbeat retries ten times and then reboots its own node.
  - The settings in ha.cf and haresources have equivalents in Corosync and Pacemaker. Pacemaker adds resource monitoring, and replicates its configuration to all nodes.
  - Never let two cluster managers control the same service. Stop and disable the old one before you start the new one.
  - Without fencing, Pacemaker can only assume that an unresponsive node is down, just as Heartbeat did. The Pacemaker course shows how to fix that.
manPages: ["corosync.conf(5)", "votequorum(5)", "crm_mon(8)", "pcs(8)", "crm(8)"]
