# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: nfs-on-drbd
title: An NFS server on DRBD
minutes: 45
machines: 3
extraMachine: the NFS client
requires: [drbd]
start:
  description: Installing a small test program on storage that locks and writes a file
  steps:
    - on: storage
      run: |
        {{run stop-clerks.sh}}
        {{install clerk}} /usr/local/sbin/clerk
        {{install next-number}} /usr/local/sbin/next-number
        {{install clerk.service}} /etc/systemd/system/clerk@.service
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - use: drbd-in-sync
  - use: drbd-promoted
  - use: data-mounted
  - use: vip-running
  - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
tasks:
  - id: prepare
    title: Prepare the disk and the nodes
    checks:
      - command:
          description: /srv/data/share is on the replicated disk and is owned by the user nobody
          on: one-node
          run: |
            [ -d /srv/data/share ] || { echo "There is no /srv/data/share here."; exit 1; }
            echo "/srv/data/share is on $(df --output=source /srv/data/share | tail -n 1) and belongs to $(stat --format %U /srv/data/share)."
          matches: is on /dev/drbd0 and belongs to nobody
      - command: &timers
          description: Each node has a grace period of 30 to 60 s (grace-time) and a lease time of 10 s (lease-time)
          on: nodes
          run: |
            echo "grace-time $(nfsconf --get nfsd grace-time || echo is not set), lease-time $(nfsconf --get nfsd lease-time || echo is not set)"
          matches: ^grace-time ([345]\d|60), lease-time 10$
      - command: &no-leases
          description: File leases are disabled on each node, now and after a reboot, so that the server grants no delegations
          on: nodes
          run: |
            # At boot, the last setting in the files that systemd-sysctl reads takes effect.
            after=$(/lib/systemd/systemd-sysctl --cat-config | sed -nE 's/^-?fs[./]leases-enable *= *//p' | tail -n 1)
            echo "fs.leases-enable is $(sysctl -n fs.leases-enable) now, and ${after:-1} after the next start."
          matches: is 0 now, and 0 after
      - unit: { name: nfs-server, active: false, enabled: false, on: nodes }
    hints:
      - The directory goes on the replicated disk, so you create it on one node only. The server's settings go on both nodes, because either one may have to start the server.
      - "`findmnt /srv/data` shows which node has the mount. Create the directory share there, owned by the user nobody. On both nodes, put the two timers in the [nfsd] section of a file in /etc/nfs.conf.d. Put fs.leases-enable in a file in /etc/sysctl.d, and apply it with sysctl --load=FILE."
    undo:
      - description: the directory on the replicated disk
        on: nodes
        run: |
          if [ -d /srv/data/share ]; then mv /srv/data/share /srv/data/kept; fi
        redo: |
          if [ -d /srv/data/kept ]; then mv /srv/data/kept /srv/data/share; fi
      - description: the ownership by nobody, the user that a client's root is mapped to
        on: nodes
        run: |
          if [ -d /srv/data/share ]; then chown root /srv/data/share; fi
        redo: |
          if [ -d /srv/data/share ]; then chown nobody /srv/data/share; fi
      - description: the NFS timers on one node
        on: node2
        run: mv /etc/nfs.conf.d/cluster.conf /run/halab-kept
        redo: mv /run/halab-kept /etc/nfs.conf.d/cluster.conf
      - description: file leases being disabled on one node
        on: node2
        run: sysctl --quiet --write fs.leases-enable=1
        redo: sysctl --quiet --write fs.leases-enable=0
      - description: file leases being disabled after a reboot
        on: node1
        run: mv /etc/sysctl.d/50-nfs.conf /run/halab-kept
        redo: mv /run/halab-kept /etc/sysctl.d/50-nfs.conf
      - description: nfs-server being disabled at boot
        on: node1
        run: systemctl enable --quiet --no-reload nfs-server
        redo: systemctl disable --quiet --no-reload nfs-server

  - id: serve
    title: Build the NFS resource group
    syllabus: [lpic/applications]
    timeout: 180
    checks:
      - resource: { agent: "ocf:heartbeat:nfsserver", started: once, on: one-node, monitor: true }
      - command: &memory
          description: The server keeps its client list on the replicated disk (nfs_shared_infodir)
          on: one-node
          run: |
            [ -e /proc/fs/nfsd/threads ] && [ "$(cat /proc/fs/nfsd/threads)" -gt 0 ] || { echo "No NFS server is running here."; exit 1; }
            echo "/var/lib/nfs is on $(df --output=source /var/lib/nfs | tail -n 1)"
          matches: is on /dev/drbd0
      - command: &scope
          description: The server scope is the same on both nodes (nfs_server_scope)
          on: one-node
          run: "{{run check-nfs-scope.sh}}"
      - resource: { agent: "ocf:heartbeat:exportfs", with: { directory: /srv/data/share, fsid: 1 }, started: once, on: one-node, monitor: true }
      - use: data-after-drbd
      - ordered: { first: &data { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } }, then: &nfsd { agent: "ocf:heartbeat:nfsserver" } }
      - ordered: { first: *nfsd, then: &share { agent: "ocf:heartbeat:exportfs", with: { directory: /srv/data/share } } }
      - ordered: { first: *share, then: &vip { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } } }
      - use: data-with-drbd
      - colocated: { resource: *nfsd, with: *data }
      - colocated: { resource: *share, with: *nfsd }
      - colocated: { resource: *vip, with: *share }
      - exported: &exported { path: /srv/data/share, to: "{{network}}/{{prefix}}", options: [rw, sync], on: one-node }
      - unit: { name: nfs-server, enabled: false, on: nodes }
      - use: vip-running
      - failover: {}
    hints:
      - You need four resources that depend on each other, on the node where DRBD is promoted. Two already exist. Consider what each one needs, and what a client would find if it connected too early.
      - "Create one group in this order: file system, NFS server, export, address. Two server parameters let clients reclaim their locks: nfs_shared_infodir, a directory on the replicated disk, and nfs_server_scope, a name that is the same on both nodes. The export needs directory, clientspec, options and fsid."
      - |
        <!-- pcs -->
        Create the group from `data`, end each `resource create --future` with `group files`, and add `vip` last.
        <!-- crmsh -->
        Define both primitives and `group files data nfsd share vip` before you commit.
        <!-- end -->
    undo:
      - description: synchronous writes
        on: nodes
        run: |
          grep -qs '^/srv/data/share[[:space:]]' /var/lib/nfs/etab || exit 0
          exportfs -o rw,async,no_subtree_check,fsid=1 {{network}}/{{prefix}}:/srv/data/share
        redo: |
          grep -qs '^/srv/data/share[[:space:]]' /var/lib/nfs/etab || exit 0
          exportfs -o rw,sync,no_subtree_check,fsid=1 {{network}}/{{prefix}}:/srv/data/share
      - description: the client list on the replicated disk (each node keeps its own)
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='nfsserver']//nvpair[@name='nfs_shared_infodir']"
          crm_resource --wait --timeout 120
        redo: configuration
      - description: the common server scope
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='nfsserver']//nvpair[@name='nfs_server_scope']"
          crm_resource --wait --timeout 120
        redo: configuration
      - description: the export's monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='exportfs']/operations/op[@name='monitor']"
        redo: configuration
      - description: the NFS server's monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='nfsserver']/operations/op[@name='monitor']"
        redo: configuration
      - description: the colocation with the promoted DRBD instance
        on: node1
        run: |
          cibadmin --delete-all --force --xpath "//rsc_colocation"
        redo: configuration
      - description: the address being last in the group (it starts before the export)
        on: node1
        run: "{{run start-export-last.sh}}"
        redo: configuration
      - description: the same server scope on the idle node (a rule gives it another)
        on: node1
        run: "{{run vary-nfs-scope.sh}}"
        redo: configuration

  - id: client
    title: Let two clients compete for a lock
    timeout: 90
    checks:
      - mount: { target: /mnt/share, source: "{{vname}}:/srv/data/share", type: nfs, options: [hard], on: storage }
      - mount: { target: /mnt/second, source: "{{vname}}:/srv/data/share", type: nfs, on: storage }
      - command: { description: Neither node has an NFS mount, run: "grep -E ' nfs4? ' /proc/mounts", on: nodes, exit: 1 }
      - command:
          description: A clerk on storage holds the lock on /mnt/share/book and writes to the file
          on: storage
          run: &writes |
            [ "$(systemctl is-active clerk@share)" = active ] || { echo "No clerk is running on /mnt/share."; exit 1; }
            last=$(tail -n 1 /run/clerk/share.acknowledged 2> /dev/null)
            [ -n "$last" ] || { echo "The clerk on /mnt/share waits for the lock."; exit 1; }
            echo "Its last number was on the disk $(($(date +%s) - ${last%%.*})) s ago."
          matches: on the disk -?[0-5] s ago
      - command:
          description: The second clerk uses a separate NFS client and is refused the lock
          on: storage
          run: &refused "{{run check-second-clerk.sh}}"
          matches: refused -?[0-5] s ago
      - exported: *exported
      - command: *memory
      - command: *scope
      - command: *no-leases
      - use: drbd-synchronous
    hints:
      - Mount the export on storage, not on a node, and use the virtual host name. The mount must wait for an unavailable server instead of returning an error.
      - "Mount the export twice on storage: on /mnt/share, and with vers=4.1 on /mnt/second. Then start a clerk for each mount, clerk@share first."
      - If the second clerk has the lock, stop both clerks and start them again in that order.
    undo:
      - description: the hard mount (it is soft instead)
        on: storage
        run: "{{run remount-clerk.sh}} share soft"
        redo: &again "{{run remount-clerk.sh}} share hard"
      - description: the rule that a node must not mount its own export
        on: node1
        run: |
          mkdir -p /mnt/share
          mount -t nfs {{vname}}:/srv/data/share /mnt/share
        redo: umount /mnt/share
      - description: the first clerk (the second then gets the lock)
        on: storage
        run: systemctl stop clerk@share
        redo: *again
      - description: the virtual IP address in the second mount (it uses the node's own address)
        on: storage
        run: |
          server={{node1_ip}}
          timeout 10 bash -c "< /dev/tcp/$server/2049" 2> /dev/null || server={{node2_ip}}
          systemctl stop clerk@second
          umount /mnt/second
          mount -t nfs -o vers=4.1 "$server:/srv/data/share" /mnt/second
          systemctl start clerk@second
        redo: "{{run remount-clerk.sh}} second vers=4.1"
      - description: the second client (the server sees both mounts as one client)
        on: storage
        run: "{{run remount-clerk.sh}} second hard"
        redo: "{{run remount-clerk.sh}} second vers=4.1"
drills:
  - id: power-cut
    title: Cut the power to the NFS server
    question:
      text: Which clerk holds the lock after the failover?
      choices:
        - The first, which held it before
        - The second, which keeps asking for it
        - Neither, until you restart them
      answer: The first, which held it before
    active: *share
    fault: { power-off: "{{active}}" }
    outage: { command: next-number, from: storage, maxSeconds: 300, minSeconds: 0 }
    timeout: 300
    then:
      - exported: *exported
      - command: &kept
          description: Every number that the server acknowledged is in the file
          on: storage
          run: "{{run check-clerk-book.sh}}"
          matches: ^No numbers are missing
        proves: data-kept
      - command: &holds
          description: The first clerk still holds its lock and is writing
          on: storage
          run: *writes
          matches: on the disk -?[0-5] s ago
      - command: &alone
          description: The second clerk was refused the lock throughout
          on: storage
          run: *refused
          matches: refused -?[0-5] s ago
      - command:
          description: The new server waited for the old server's clients to reclaim their locks
          on: one-node
          run: "{{run describe-grace-period.sh}}"
          matches: ^It wait
    after:
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - exported: *exported
      - unit: { name: nfs-server, enabled: false, on: nodes }
      - command: *kept
      - command: *holds
      - command: *alone
coldStart:
  start: [{ on: nodes, run: systemctl start corosync pacemaker }]
  tasks: [serve]
  checks:
    - command: *timers
    - command: *no-leases
    - use: drbd-synchronous
  client:
    from: storage
    command: |
      grep -q ' /mnt/share nfs' /proc/mounts || mount -t nfs -o retry=0 {{vname}}:/srv/data/share /mnt/share || exit
      date | timeout 20 dd of=/mnt/share/cold-start conv=fsync status=none
takeaways:
  - An NFS service consists of the file system, the server, the export and the address. They move together, and the address starts last.
  - Locks survive a failover only if the new server has the old server's client list (nfs_shared_infodir) and scope (nfs_server_scope).
  - Delegations can cause a client to lose a lock during a failover. fs.leases-enable=0 prevents them.
  - The grace period ends early once all clients have finished reclaiming.
  - A hard mount waits for the server and loses nothing.
manPages: ["ocf_heartbeat_nfsserver(7)", "ocf_heartbeat_exportfs(7)", "nfs(5)", "nfs.conf(5)", "nfsdcld(8)", "exports(5)"]
