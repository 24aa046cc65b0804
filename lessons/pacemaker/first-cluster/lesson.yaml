# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: first-cluster
title: A two-node cluster with Corosync and Pacemaker
minutes: 25
machines: 2
requires: [node-setup]
entry:
  - hosts: { name: node1, ip: "{{node1_ip}}", on: nodes }
  - hosts: { name: node2, ip: "{{node2_ip}}", on: nodes }
tasks:
  - id: corosync-conf
    title: Create the same corosync.conf on both nodes
    syllabus: [cfs/setup, lpic/corosync]
    wait: false
    checks:
      - corosync-conf: { nodes: [node1, node2], two-node: true }
    hints:
      - Both nodes need the file /etc/corosync/corosync.conf. The two copies must be identical, byte for byte. Compare them with `sha256sum`.
      - |
        <!-- pcs -->
        Run the same `pcs cluster setup` on both nodes, with --corosync_conf=/etc/corosync/corosync.conf and --no-cluster-uuid. If pcs reports that the file exists, add `--overwrite`.
        <!-- crmsh -->
        Paste the same text on both nodes, and remember two_node. `cat -A` shows stray spaces and empty lines.
        <!-- end -->
    undo:
      - description: the same file on both nodes
        on: node2
        run: |
          sed -i 's/token: 5000/token: 9000/' /etc/corosync/corosync.conf
        redo: |
          sed -i 's/token: 9000/token: 5000/' /etc/corosync/corosync.conf
      - description: two_node
        on: nodes
        run: |
          cp /etc/corosync/corosync.conf /run/halab-kept
          sed -i '/two_node/d' /etc/corosync/corosync.conf
        redo: cp /run/halab-kept /etc/corosync/corosync.conf
      - description: the address of node2 on the cluster network
        on: nodes
        run: |
          cp /etc/corosync/corosync.conf /run/halab-kept
          sed -i 's/{{node2_ip}}/10.0.2.15/' /etc/corosync/corosync.conf
        redo: cp /run/halab-kept /etc/corosync/corosync.conf

  - id: membership
    title: Start Corosync on both nodes
    syllabus: [cfs/verification]
    timeout: 60
    wait: false
    checks:
      - membership: { nodes: all, quorate: true }
    hints:
      - Corosync is an ordinary systemd service. It has to run on both nodes.
      - 'While only node1 is running, corosync-quorumtool reports "Quorate: No". That is expected, because of wait_for_all. Start Corosync on node2 as well.'
      - If Corosync fails to start, `sudo journalctl -u corosync -n 20` shows why.
    undo:
      - description: Corosync on node2
        on: node2
        run: |
          systemctl stop corosync
        redo: systemctl start corosync

  - id: pacemaker
    title: Start Pacemaker on both nodes
    syllabus: [cfs/verification, lpic/pacemaker]
    timeout: 120
    checks:
      - online: { nodes: all, dc: true }
      - membership: { nodes: all, quorate: true }
    hints:
      - Corosync provides the membership, but it does not manage resources. That is the job of a second service.
      - Start pacemaker on both nodes and wait. For about 20 seconds there is no DC, and crm_mon shows both nodes as offline.
    undo:
      - description: Pacemaker on node2
        on: node2
        run: |
          systemctl stop pacemaker
        redo: systemctl start pacemaker

  - id: fencing-off
    title: Disable fencing for now (lab only)
    timeout: 60
    wait: false
    checks:
      - property: { name: stonith-enabled, is: false }
      - online: { nodes: all, dc: true }
    hints:
      - The setting is a cluster property, so you set it on one node only. `sudo crm_verify -LV` shows its name.
      - |
        <!-- pcs -->
        The property is stonith-enabled, and `pcs property set` changes it.
        <!-- crmsh -->
        The property is stonith-enabled, and `crm configure property` changes it.
        <!-- end -->
    undo:
      - description: the stonith-enabled property
        on: node1
        run: |
          crm_attribute --name stonith-enabled --delete
        redo: configuration
takeaways:
  - Corosync provides membership and quorum. Pacemaker decides where resources run.
  - A two-node cluster needs two_node, so that one node can carry on alone.
  - On any Pacemaker cluster, crm_mon -1 is the first command to run.
  - An unresponsive node is not necessarily down. Without fencing, the cluster assumes that it is, which can destroy data.
manPages: ["corosync_overview(7)", "corosync.conf(5)", "votequorum(5)", "corosync-quorumtool(8)", "crm_mon(8)", "pacemakerd(8)", "pcs(8)", "crm(8)"]
