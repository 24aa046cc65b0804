# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: nfs-export
title: A highly available NFS export
minutes: 35
machines: 3
extraMachine: the NFS client
requires: [nfs-mount]
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - property: { name: stonith-enabled, is: false }
  - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
  - use: vip-running
tasks:
  - id: clear
    title: Remove the NFS mount and the old server
    timeout: 60
    checks:
      - absent: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/web } }
      - mount: { target: /srv/web, on: nowhere }
      - unit: { name: nfs-server, active: false, enabled: false, on: storage }
      - use: vip-running
    hints:
      - Unmount the clients before you stop the server. Delete the cluster's mount resource first, and then stop the NFS server on storage.
      - Stop a resource before you delete it. Otherwise its stop timeout reverts to the default of 20 seconds. Keep the virtual IP address.
    undo:
      - description: the deletion (the resource is only stopped)
        on: node1
        run: "{{run create-stopped-nfs-mount.sh}}"
        redo: configuration
      - description: the unmount
        on: node1
        run: mkdir -p /srv/web && mount --bind /srv /srv/web
        redo: umount /srv/web
      - description: the disabled nfs-server unit (it is enabled on storage)
        on: storage
        run: systemctl enable --quiet --no-reload nfs-server
        redo: systemctl disable --quiet --no-reload nfs-server

  - id: prepare
    title: Prepare both nodes as NFS servers
    checks:
      - command: &where { description: "On each node, /srv/share/where contains the node's name", run: 'grep -w "$(hostname)" /srv/share/where', on: nodes }
      - use: nfs-grace-period
      - use: nfs-lease-time
      - use: share-owner
      - unit: { name: nfs-server, active: false, enabled: false, on: nodes }
    hints:
      - Do the same on node1 and node2; only the name in the file differs. nfs-server must be stopped and disabled on both, because the cluster will start it.
      - Set the grace period and the lease time in the [nfsd] section of /etc/nfs.conf, or of a file under /etc/nfs.conf.d whose name ends in .conf.
      - The file needs three lines, `[nfsd]`, `grace-time=10` and `lease-time=10`. Create /etc/nfs.conf.d first. `chown -R` changes the owner of /srv/share.
    undo:
      - description: the file on one of the nodes
        on: node2
        run: mv /srv/share/where /run/halab-kept
        redo: mv /run/halab-kept /srv/share/where
      - description: the owner of the directory
        on: node2
        run: chown root /srv/share
        redo: chown nobody /srv/share
      - description: the shorter lease time
        on: node2
        run: sed -i 's/^lease-time/#&/' /etc/nfs.conf.d/halab.conf
        redo: sed -i 's/^#lease-time/lease-time/' /etc/nfs.conf.d/halab.conf
      - description: the shorter grace period
        on: node1
        run: mv /etc/nfs.conf.d/halab.conf /run/halab-kept
        redo: mv /run/halab-kept /etc/nfs.conf.d/halab.conf
      - description: the disabled nfs-server unit (it is enabled on node2)
        on: node2
        run: systemctl enable --quiet --no-reload nfs-server
        redo: systemctl disable --quiet --no-reload nfs-server

  - id: serve
    title: Serve the export on the virtual IP address
    timeout: 150
    checks:
      - resource: { agent: "ocf:heartbeat:nfsserver", started: once, monitor: true }
      - resource: { agent: "ocf:heartbeat:exportfs", with: { directory: /srv/share, fsid: 1 }, started: once, monitor: true }
      - ordered: { first: { agent: "ocf:heartbeat:nfsserver" }, then: { agent: "ocf:heartbeat:exportfs", with: { directory: /srv/share } } }
      - ordered: &after-share { first: { agent: "ocf:heartbeat:exportfs", with: { directory: /srv/share } }, then: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } } }
      - colocated: { resource: { agent: "ocf:heartbeat:exportfs", with: { directory: /srv/share } }, with: { agent: "ocf:heartbeat:nfsserver" } }
      - colocated: &with-share { resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }, with: { agent: "ocf:heartbeat:exportfs", with: { directory: /srv/share } } }
      - exported: { path: /srv/share, to: "{{network}}/{{prefix}}", options: [rw, sync], on: one-node }
      - unit: { name: nfs-server, enabled: false, on: nodes }
      - use: vip-running
      - failover: {}
    hints:
      - You need three resources, each of which depends on the previous one. What must be running before a directory can be exported? Which resource lets clients in?
      - The agents are ocf:heartbeat:nfsserver and ocf:heartbeat:exportfs. exportfs needs directory, clientspec, options and fsid. Put all three resources in one group, with the address last.
      - |
        <!-- pcs -->
        `pcs resource group add` moves the address out of its old group for you.
        <!-- crmsh -->
        First run `sudo crm configure delete web`, which keeps the members of the group.
        <!-- end -->
    undo:
      - description: synchronous writes
        on: nodes
        run: |
          grep -qs '^/srv/share[[:space:]]' /var/lib/nfs/etab || exit 0
          exportfs -o rw,async,no_subtree_check,fsid=1 {{network}}/{{prefix}}:/srv/share
        redo: |
          grep -qs '^/srv/share[[:space:]]' /var/lib/nfs/etab || exit 0
          exportfs -o rw,sync,no_subtree_check,fsid=1 {{network}}/{{prefix}}:/srv/share
      - description: the export's monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='exportfs']/operations/op[@name='monitor']"
        redo: configuration
      - description: the server's monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='nfsserver']/operations/op[@name='monitor']"
        redo: configuration
      - description: the disabled nfs-server unit (it is enabled on node2)
        on: node2
        run: systemctl enable --quiet --no-reload nfs-server
        redo: systemctl disable --quiet --no-reload nfs-server
      - description: the group (the three resources are placed independently)
        on: node1
        run: "{{run ungroup.sh}}"
        redo: configuration
      - description: the correct start order (the address starts first)
        on: node1
        run: "{{run start-first-in-group.sh}} IPaddr2"
        redo: configuration

  - id: client
    title: Mount the export on the client
    timeout: 40
    checks:
      - mount: { target: /mnt/share, source: "{{vname}}:/srv/share", type: nfs, options: [soft], on: storage }
      - command: { description: No node has an NFS mount, run: "grep -E ' nfs4? ' /proc/mounts", on: nodes, exit: 1 }
      - command: { description: The file that storage wrote is on exactly one node, run: cat /srv/share/from-storage, on: one-node, matches: '\w' }
      - ordered: *after-share
      - colocated: *with-share
      - unit: { name: nfs-server, enabled: false, on: nodes }
    hints:
      - storage is now the client. It mounts the export by the virtual host name and does not know which node is active.
      - Use mount -t nfs with the soft option, so that your shell does not hang during the drill. Then write a file to the mount.
      - Create the mount point first. The source is {{vname}}:/srv/share, and mount takes its options after `-o`.
    undo:
      - description: the mount
        on: storage
        run: umount /mnt/share
        redo: |
          mount -t nfs -o soft,timeo=30,retrans=2 {{vname}}:/srv/share /mnt/share
      - description: the mount option soft
        on: storage
        run: |
          umount /mnt/share
          mount -t nfs -o hard {{vname}}:/srv/share /mnt/share
        redo: |
          umount /mnt/share
          mount -t nfs -o soft,timeo=30,retrans=2 {{vname}}:/srv/share /mnt/share
      - description: the rule against loopback mounts (node1 mounts the export)
        on: node1
        run: |
          mkdir -p /mnt/share
          mount -t nfs -o soft,timeo=30,retrans=2 {{vname}}:/srv/share /mnt/share
        redo: umount /mnt/share
      - description: the file
        on: storage
        run: mv /mnt/share/from-storage /mnt/share/kept
        redo: mv /mnt/share/kept /mnt/share/from-storage
drills:
  - id: power-cut
    title: Cut the power to the active node
    question:
      text: What does storage get when it reads your file after the failover?
      choices:
        - The word that you wrote
        - An empty file
        - An error message
      answer: An error message
    compare: power cut, NFS server
    active: { agent: "ocf:heartbeat:exportfs", with: { directory: /srv/share } }
    fault: { power-off: "{{active}}" }
    outage: { command: "timeout 2 bash -c '< /dev/tcp/{{vip}}/2049'", from: storage, maxSeconds: 150, minSeconds: 0 }
    timeout: 150
    then:
      - exported: { path: /srv/share, on: one-node }
      - use: vip-running
      - command: { description: storage cannot find the file that it wrote, run: timeout 3 cat /mnt/share/from-storage, on: storage, exit: 1 }
        proves: data-lost
    after:
      - online: { nodes: all, dc: true }
      - exported: { path: /srv/share, on: one-node }
      - command: { description: The file is still on the original node, run: cat /srv/share/from-storage, on: one-node, matches: '\w' }
coldStart:
  start: [{ on: nodes, run: systemctl start corosync pacemaker }]
  tasks: [serve]
  checks:
    - command: *where
    - use: nfs-grace-period
  client:
    from: storage
    # The nodes have different files, so each request mounts afresh. The mount ends with its namespace.
    command: |
      timeout 20 unshare --mount sh -c 'mount -t nfs -o soft,timeo=30,retrans=1,retry=0 {{vname}}:/srv/share /mnt && cat /mnt/where'
challenge:
  title: Add a read-only export for one client
  timeout: 120
  setup:
    - on: storage
      run: if grep -q " /mnt/share nfs" /proc/mounts; then umount --force --lazy /mnt/share; fi
    - on: nodes
      run: mkdir -p /srv/handbook && echo 'The handbook' > /srv/handbook/contents
    - on: node1
      run: crm_resource --cleanup && crm_resource --wait --timeout 240
  checks:
    - resource: { agent: "ocf:heartbeat:exportfs", with: { directory: /srv/handbook, clientspec: "{{storage_ip}}" }, started: once, monitor: true }
    - exported: { path: /srv/handbook, to: "{{storage_ip}}", options: [ro], on: one-node }
    - command: { description: Clients can tell the two exports apart, run: "{{run check-distinct-fsids.sh}} /srv/share /srv/handbook", on: one-node }
    - ordered:
        first: &server { agent: "ocf:heartbeat:nfsserver" }
        then: &handbook { agent: "ocf:heartbeat:exportfs", with: { directory: /srv/handbook } }
    - ordered: { first: *handbook, then: &vip { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } } }
    - colocated: { resource: *handbook, with: *server }
    - colocated: { resource: *vip, with: *handbook }
    - ordered: *after-share
    - colocated: *with-share
    - mount: { target: /mnt/handbook, source: "{{vname}}:/srv/handbook", type: nfs, on: storage }
    - failover: {}
  hints:
    - One NFS server can have many exports, but each export needs its own resource. Use share as a model.
    - All four parameters differ from those of share. What would a file handle refer to if two exports had the same fsid?
    - |
      The export belongs between the server and the address.

      <!-- pcs -->
      Look for "before" under `resource group add` in pcs(8).
      <!-- crmsh -->
      Look for "before" under `modgroup` in crm(8).
      <!-- end -->
  undo:
    - description: the export's monitor operation
      on: node1
      run: cibadmin --delete --xpath "//primitive[@id='handbook']/operations/op[@name='monitor']"
      redo: configuration
    - description: the write protection
      on: nodes
      run: |
        grep -qs '^/srv/handbook[[:space:]]' /var/lib/nfs/etab || exit 0
        exportfs -o rw,sync,no_subtree_check,fsid=2 {{storage_ip}}:/srv/handbook
      redo: |
        grep -qs '^/srv/handbook[[:space:]]' /var/lib/nfs/etab || exit 0
        exportfs -o ro,sync,no_subtree_check,fsid=2 {{storage_ip}}:/srv/handbook
takeaways:
  - An NFS service consists of the server, the export and the address. The address starts last, so that no client reaches a half-started service.
  - After an NFS server starts, its clients have a grace period to reclaim open files and locks.
  - An export needs the same fsid on both nodes.
  - To keep the same files after a failover, you need shared or replicated storage.
manPages: ["ocf_heartbeat_nfsserver(7)", "ocf_heartbeat_exportfs(7)", "exports(5)", "nfs.conf(5)", "nfs(5)"]
