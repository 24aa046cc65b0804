# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: drbd
title: Disk replication with DRBD
minutes: 45
machines: 2
requires: [virtual-ip]
start:
  description: Removing everything from earlier lessons except the virtual IP address
  steps:
    - on: storage
      run: |
        if grep -q " /mnt/share nfs" /proc/mounts; then umount --force --lazy /mnt/share; fi
    # The cluster must unmount /srv/web while the NFS server on storage still responds.
    - on: node1
      run: |
        # The drills of earlier lessons leave failures on record.
        crm_resource --cleanup
        crm_resource --wait --timeout 240
        {{run keep-only-vip.sh}}
    - on: storage
      run: |
        rm -f /etc/exports.d/halab.exports
        systemctl stop --quiet nfs-server
        # Disabling a unit reloads systemd, which takes seconds under emulation.
        ! systemctl is-enabled --quiet nfs-server || systemctl disable --quiet nfs-server
    - on: nodes
      run: |
        rm -f /etc/nfs.conf.d/halab.conf
        iscsiadm --mode node --logout > /dev/null 2>&1 || true
        iscsiadm --mode node --op delete > /dev/null 2>&1 || true
        systemctl stop --quiet open-iscsi iscsid
        ! systemctl is-enabled --quiet open-iscsi iscsid || systemctl disable --quiet open-iscsi iscsid
    - on: storage
      run: |
        systemctl stop --quiet tgt
        ! systemctl is-enabled --quiet tgt || systemctl disable --quiet tgt
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - property: { name: stonith-enabled, is: false }
  - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
  - use: vip-running
tasks:
  - id: connect
    title: Configure and connect DRBD
    syllabus: [cfs/drbd, lpic/drbd-disks, lpic/drbd-network]
    timeout: 30
    checks:
      - drbd: { connected: true }
      - command:
          description: The configuration of r0 uses the backing device /dev/vdb
          on: nodes
          run: |
            disk=$(drbdadm sh-ll-dev r0 2>&1) || { echo "drbdadm cannot read r0: $disk"; exit 1; }
            echo "The backing device is $(readlink -m "$disk")."
          matches: is /dev/vdb\.
      - use: drbd-synchronous
      - unit: { name: drbd, enabled: false, on: nodes }
    hints:
      - One configuration file, identical on both nodes, defines the DRBD resource. Each node then initialises its own backing device.
      - The file is /etc/drbd.d/r0.res. After you have written it, run drbdadm create-md to create the metadata and then drbdadm up, on both nodes.
      - If a node stays in `cs:WFConnection`, either DRBD is not up on the peer or the two files differ.
    undo:
      - description: the replication link
        on: node2
        run: drbdadm disconnect r0
        redo: drbdadm connect r0
      - description: drbd.service being disabled at boot
        on: node1
        run: systemctl enable --quiet --no-reload drbd
        redo: systemctl disable --quiet --no-reload drbd
      - description: the resource file on one node
        on: node2
        run: mv /etc/drbd.d/r0.res /run/halab-kept
        redo: mv /run/halab-kept /etc/drbd.d/r0.res

  - id: sync
    title: Get both disks to UpToDate
    timeout: 120
    checks:
      - drbd: { connected: true, disk: UpToDate }
      - command:
          description: Neither disk has been copied to the peer
          on: nodes
          run: "{{run check-no-full-sync.sh}}"
    hints:
      - Both disks are Inconsistent because DRBD cannot know which one holds the right data. You know something about these disks that DRBD does not.
      - Run drbdadm's command `new-current-uuid` on one node, with the option that clears the bitmap. If a node is Diskless, run `sudo drbdadm attach r0` there first.
      - If DRBD has already copied a disk, start again. First run `sudo drbdadm down r0` on both nodes. Then repeat `create-md` and `up` on both, and answer `yes` to overwrite the metadata.
    undo:
      - description: one node's backing device
        on: node2
        run: drbdadm detach r0
        redo: drbdadm attach r0
      - description: the shortcut (DRBD has copied the whole disk)
        on: node2
        run: |
          drbdadm invalidate r0
          sleep 2
          until [ "$(drbdadm dstate r0)" = UpToDate/UpToDate ]; do sleep 1; done

  - id: by-hand
    title: Switch over by hand
    syllabus: [lpic/drbd, lpic/drbd-states, lpic/drbdadm]
    timeout: 30
    wait: false
    checks:
      - drbd: { connected: true, disk: UpToDate, primary: node2 }
      - mount: { target: /srv/data, source: /dev/drbd0, type: ext4, on: node2 }
      - command: { description: The file has a line from node1 followed by a line from node2, run: cat /srv/data/history, on: node2, matches: 'node1.*\n(.*\n)*.*node2' }
    hints:
      - Only the primary can mount the device and write to it. Make node1 the primary, then create the file system, mount it and write the file there.
      - To switch over, first unmount and demote on node1. Then promote and mount on node2, and append a line to the same file.
    undo:
      - description: the mount
        on: node2
        run: umount /srv/data
        redo: mount /dev/drbd0 /srv/data
      - description: the line from node2
        on: node2
        run: |
          cp /srv/data/history /run/halab-kept
          sed -i /node2/d /srv/data/history
        redo: cp /run/halab-kept /srv/data/history

  - id: clone
    title: Run DRBD as a promotable clone
    syllabus: [cfs/drbd, lpic/drbd-pacemaker, lpic/clones]
    timeout: 120
    checks:
      - promoted: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 }, monitor: true, meta: { notify: true } }
      - use: drbd-in-sync
    hints:
      - DRBD runs on both nodes at once, in different roles. A resource with several instances is a clone, and a clone with roles is a promotable clone.
      - First unmount the file system and make both nodes secondary. The agent is ocf:linbit:drbd. It needs the drbd_resource parameter and a monitor for each role, and the clone needs notify=true.
      - If the check reports a misconfigured meta parameter, add the clone and run `sudo crm_resource --cleanup --resource disk`.
    undo:
      - description: the clone notifications
        on: node1
        run: |
          cibadmin --delete --xpath "//clone[primitive/@type='drbd']/meta_attributes/nvpair[@name='notify']"
        redo: configuration
      - description: the monitor for the Promoted role
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='drbd']/operations/op[@name='monitor' and (@role='Promoted' or @role='Master')]"
        redo: configuration
      - description: the monitor for the Unpromoted role
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='drbd']/operations/op[@name='monitor' and (@role='Unpromoted' or @role='Slave')]"
        redo: configuration

  - id: data
    title: Mount the file system on the promoted node
    syllabus: [ex436/constraints, lpic/drbd-pacemaker, lpic/constraints]
    timeout: 90
    checks:
      - resource: { agent: "ocf:heartbeat:Filesystem", with: { device: /dev/drbd0, directory: /srv/data }, started: once, monitor: true }
      - use: data-with-drbd
      - use: data-after-drbd
      - mount: { target: /srv/data, source: /dev/drbd0, type: ext4, on: one-node, managed: true }
      - command: &intact { description: The file that you wrote earlier is intact, run: cat /srv/data/history, on: one-node, matches: 'node1.*\n(.*\n)*.*node2' }
      - use: drbd-promoted
      - use: drbd-synchronous
      - unit: { name: drbd, enabled: false, on: nodes }
      - failover: {}
    hints:
      - The file system can be mounted only on the node where DRBD is promoted, and only after the promotion. Each condition needs its own constraint.
      - You need a colocation with the clone's Promoted role, and an order constraint whose first action is promote.
      - If the check reports a failed start, correct the constraints and run `sudo crm_resource --cleanup --resource data`.
    undo:
      - description: the role in the colocation
        on: node1
        run: |
          cibadmin --query --scope constraints | sed 's/ with-rsc-role="[A-Za-z]*"//' |
              cibadmin --replace --scope constraints --xml-pipe
        redo: configuration
      - description: the promote action in the order constraint (it waits only for the start)
        on: node1
        run: |
          cibadmin --query --scope constraints | sed 's/first-action="promote"/first-action="start"/' |
              cibadmin --replace --scope constraints --xml-pipe
        redo: configuration
      - description: the file system's monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='Filesystem']/operations/op[@name='monitor']"
        redo: configuration
drills:
  - id: unmounted
    title: Unmount the file system behind the cluster's back
    question:
      text: DRBD reports no problem. What happens to /srv/data?
      choices:
        - It stays unmounted until DRBD fails too
        - It stays unmounted until you clean up
        - It is mounted again without your help
      answer: It is mounted again without your help
    active: { agent: "ocf:heartbeat:Filesystem", with: { device: /dev/drbd0, directory: /srv/data } }
    fault: { stop-resource: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } } }
    timeout: 120
    then:
      - use: data-mounted
    after:
      - use: drbd-promoted
      - use: drbd-in-sync
  - id: power-cut
    title: Cut the power to the DRBD primary
    question:
      text: The secondary cannot reach its peer. What does it do?
      choices:
        - It mounts the disk, and your file is intact
        - It mounts the disk, but your file is gone
        - It stays secondary until the peer is back
      answer: It mounts the disk, and your file is intact
    active: { agent: "ocf:heartbeat:Filesystem", with: { device: /dev/drbd0, directory: /srv/data } }
    fault: { power-off: "{{active}}" }
    timeout: 150
    then:
      - drbd: { connected: false, primary: one-node }
      - use: data-mounted
      - { command: *intact, proves: data-kept }
    after:
      - online: { nodes: all, dc: true }
      - use: drbd-promoted
      - use: drbd-in-sync
      - use: data-mounted
coldStart:
  start: [{ on: nodes, run: systemctl start corosync pacemaker }]
  tasks: [connect, clone, data]
  active: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } }
  client: { command: "grep -q node2 /srv/data/history && touch /srv/data/history", from: active }
challenge:
  title: Find and repair silent corruption
  timeout: 120
  setup:
    - on: nodes
      run: &damage "{{run write-secondary-sector.sh}} damaged"
  checks:
    - command:
        description: DRBD has compared the two disks
        on: nodes
        run: "{{run check-drbd-verified.sh}}"
    - command:
        description: Neither disk has the damaged block
        on: nodes
        run: |
          set -o pipefail
          sector=$(dd if=/dev/vdb bs=512 skip=512000 count=1 iflag=direct status=none | tr -cd '[:lower:]') || exit
          [ "$sector" = damaged ] && echo "/dev/vdb has the damaged block." || echo "The block is intact."
        matches: intact
    - use: drbd-in-sync
    - use: drbd-synchronous
    - use: data-mounted
    - command: *intact
  hints:
    - The comparison is called an online verify. It needs a checksum algorithm, such as sha1.
    - Set `verify-alg` on both nodes. `drbdadm adjust` applies a changed file to a running resource.
    - An online verify only marks blocks as out of sync. Wait until it has finished, and then make the peers reconnect.
  undo:
    - description: the repair of the block
      on: nodes
      run: *damage
      redo: "{{run write-secondary-sector.sh}} repaired"
takeaways:
  - With protocol C, a write completes only when it is on both disks, as long as the peers are connected.
  - Only the primary can mount the device, and only a node with an UpToDate disk can take over.
  - A promotable clone runs on both nodes and is promoted on one.
  - Colocate the file system with the Promoted role, and order it after the promote action.
manPages: ["drbd.conf-8.4(5)", "drbdadm(8)", "drbdsetup(8)", "ocf_linbit_drbd(7)", "ocf_heartbeat_Filesystem(7)"]
