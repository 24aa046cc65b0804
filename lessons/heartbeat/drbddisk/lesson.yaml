# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: drbddisk
title: DRBD with Heartbeat
minutes: 40
machines: 2
requires: [auto-failback]
start:
  description: Removing the NFS setup of earlier lessons and keeping the virtual IP
  steps:
    - on: storage
      run: |
        if grep -q " /mnt/share nfs" /proc/mounts; then umount --force --lazy /mnt/share; fi
        rm -f /etc/exports.d/halab.exports
        systemctl disable --quiet --now nfs-server
    - on: nodes
      run: "{{run remove-nfs-from-node.sh}}"
entry:
  - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
  - ha-cf: { nodes: all, auto-failback: false }
  - heartbeat-members: { nodes: all }
  - haresources: { ip: "{{vip}}", preferred-node: node1 }
  - address: { ip: "{{vip}}", on: one-node, managed: true }
tasks:
  - id: join
    title: Configure and connect the DRBD resource
    timeout: 60
    checks:
      - drbd: { connected: true, disk: UpToDate }
      - command: { description: "r0 replicates /dev/vdb between both nodes with protocol C", run: "drbdadm dump r0 | tr -s ' \\n' ' '", on: nodes, matches: '^(?=.* protocol C;)(?=.* on node1 [^}]*/dev/vdb;)(?=.* on node2 [^}]*/dev/vdb;)' }
      - unit: { name: drbd, enabled: true, on: nodes }
    hints:
      - The whole configuration is one file, identical on both nodes. Each node then initialises its own disk, and one node declares the two disks identical.
      - Create /etc/drbd.d/r0.res, then run drbdadm create-md and drbdadm up on both nodes. Run drbdadm new-current-uuid on one node only. Also enable DRBD at boot, because it must be running before Heartbeat starts.
    undo:
      - description: the replication link
        on: node2
        run: drbdadm disconnect r0
        redo: drbdadm connect r0
      - description: the DRBD resource file on node2
        on: node2
        run: mv /etc/drbd.d/r0.res /run/halab-kept
        redo: mv /run/halab-kept /etc/drbd.d/r0.res
      - description: DRBD enabled at boot
        on: node1
        run: systemctl disable --quiet --no-reload drbd
        redo: systemctl enable --quiet --no-reload drbd

  - id: fill
    title: Mount the disk by hand and create a file
    timeout: 30
    checks:
      - drbd: { connected: true, disk: UpToDate, primary: node1 }
      - mount: { target: /srv/data, source: /dev/drbd0, type: ext4, on: node1 }
      - { use: file-has-text, with: { description: /srv/data/history is not empty, path: /srv/data/history, on: node1 } }
    hints:
      - Only the primary can write to the device. Promote node1, create a file system on the device, and mount it.
      - Run drbdadm primary, mkfs.ext4 and mount, in that order and only on node1. Always use /dev/drbd0, never /dev/vdb.
    undo:
      - description: the mount
        on: node1
        run: umount /srv/data
        redo: mount /dev/drbd0 /srv/data
      - description: the file
        on: node1
        run: mv /srv/data/history /srv/data/kept
        redo: mv /srv/data/kept /srv/data/history

  - id: line
    title: Let Heartbeat manage the disk
    timeout: 240
    checks:
      - haresources: { ip: "{{vip}}", preferred-node: node1, before: ["drbddisk::r0", "Filesystem::/dev/drbd0::/srv/data"] }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - mount: { target: /srv/data, source: /dev/drbd0, type: ext4, on: one-node, managed: true }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
      - { use: file-has-text, with: { description: The file is readable on the node that has the disk mounted, path: /srv/data/history, on: one-node } }
      - unit: { name: drbd, enabled: true, on: nodes }
      - use: pacemaker/drbd-synchronous
      - failover: {}
    hints:
      - List the resources in haresources from left to right, in the order in which you started them by hand. The virtual IP comes last.
      - The drbddisk script takes the name of a DRBD resource and promotes it to primary. Filesystem then mounts the device. After editing the file, tell node1 to take over its own group.
    undo:
      - description: drbddisk in haresources on node2
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/haresources 's/drbddisk::r0 //'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/haresources"
      - description: the correct order (the file system would be mounted before DRBD is primary)
        on: nodes
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/haresources -E 's/(drbddisk\S+) (Filesystem\S+)/\2 \1/'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/haresources"
      - description: the second replica (the disk of node2 is detached)
        on: node2
        run: drbdadm detach r0
        redo: drbdadm attach r0
      - description: the mount
        on: node1
        run: umount /srv/data
        redo: mount /dev/drbd0 /srv/data
      - description: Heartbeat's sole control of the mount (node2 also has it in /etc/fstab)
        on: node2
        run: echo '/dev/drbd0 /srv/data ext4 defaults 0 0' >> /etc/fstab
        redo: sed -i '/drbd0/d' /etc/fstab
      - description: synchronous replication (the link is down)
        on: node2
        run: drbdadm disconnect r0
        redo: drbdadm connect r0
drills:
  - id: power-cut
    title: Cut the power to the DRBD primary
    question:
      text: What does the surviving node do?
      choices:
        - It mounts the disk, and your file is there
        - It mounts the disk, but your file is missing
        - It refuses to become primary without its peer
      answer: It mounts the disk, and your file is there
    active: { address: "{{vip}}" }
    fault: { power-off: "{{active}}" }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 240, minSeconds: 0 }
    timeout: 240
    then:
      - drbd: { connected: false, primary: one-node }
      - mount: { target: /srv/data, type: ext4, on: one-node, managed: true }
      - command: { description: The file written before the power cut is still there, run: cat /srv/data/history, on: one-node, matches: '\w' }
        proves: data-kept
    after:
      - heartbeat-members: { nodes: all }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - mount: { target: /srv/data, type: ext4, on: one-node, managed: true }
coldStart:
  start: [{ on: nodes, run: "{{run start-after-drbd.sh}}" }]
  tasks: [join, line]
  client: { command: test -s /srv/data/history, from: active }
takeaways:
  - With protocol C, DRBD acknowledges a write only when the data is on both nodes, provided that the nodes are connected.
  - Only the primary can mount the device. drbddisk promotes the node, and Filesystem then mounts the file system.
  - Heartbeat checks the status of each resource, and starts only those that are not already running.
  - Heartbeat does not start DRBD itself. DRBD must already be running on both nodes, so you enable it at boot.
manPages: ["drbd.conf-8.4(5)", "drbdadm(8)", "ocf_heartbeat_Filesystem(7)"]
