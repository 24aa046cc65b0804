# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: resource-scripts
title: An NFS server with a resource script
minutes: 30
machines: 3
extraMachine: the NFS client
requires: [auto-failback]
start:
  description: Removing the NFS mount and the export on storage, but keeping the virtual IP address
  steps:
    - on: nodes
      run: |
        echo 'node1 IPaddr2::{{vip}}/{{prefix}}/{{device}}' > /etc/ha.d/haresources
        if grep -q ' /srv/web nfs' /proc/mounts; then umount --force --lazy /srv/web; fi
    - on: storage
      run: |
        rm -f /etc/exports.d/halab.exports
        systemctl disable --quiet --now nfs-server
entry:
  - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
  - ha-cf: { nodes: all, auto-failback: false }
  - heartbeat-members: { nodes: all }
  - haresources: { ip: "{{vip}}", preferred-node: node1 }
  - address: { ip: "{{vip}}", on: one-node, managed: true }
tasks:
  - id: prepare
    title: Prepare an NFS export on each node
    checks:
      - command:
          description: On each node, /srv/share/where contains the name of that node
          on: nodes
          run: |
            grep -sw "$(hostname)" /srv/share/where || { echo "/srv/share/where is missing or does not contain $(hostname)."; exit 1; }
      - command:
          description: Each node is configured to export /srv/share to {{network}}/{{prefix}} with fsid=1
          on: nodes
          run: |
            {{run check-export-definition.sh}}
      - use: pacemaker/nfs-grace-period
      - use: pacemaker/nfs-lease-time
      - use: pacemaker/share-owner
      - unit: { name: nfs-server, enabled: false, on: nodes }
    hints:
      - Set up node1 and node2 identically, except for the node name in the file. Do not start the NFS server yet.
      - Define the export in a file in /etc/exports.d whose name ends in .exports. Its options must include fsid=1 on both nodes.
      - Create /etc/exports.d and /etc/nfs.conf.d if they are missing. A file such as /etc/nfs.conf.d/halab.conf needs the line `[nfsd]`, followed by `grace-time=10` and `lease-time=10`.
    undo:
      - description: the file on one of the nodes
        on: node2
        run: mv /srv/share/where /run/halab-kept
        redo: mv /run/halab-kept /srv/share/where
      - description: the fsid on one of the nodes
        on: node1
        run: sed -i 's/,fsid=1//' /etc/exports.d/halab.exports
        redo: sed -i 's/)$/,fsid=1)/' /etc/exports.d/halab.exports
      - description: the shorter lease time
        on: node2
        run: sed -i 's/^lease-time/#&/' /etc/nfs.conf.d/halab.conf
        redo: sed -i 's/^#lease-time/lease-time/' /etc/nfs.conf.d/halab.conf
      - description: nfs-server disabled at boot on node2
        on: node2
        run: systemctl enable --quiet --no-reload nfs-server
        redo: systemctl disable --quiet --no-reload nfs-server

  - id: script
    title: Write a resource script for the NFS server
    timeout: 240
    checks:
      - command:
          description: /etc/ha.d/resource.d/nfs-share exists and is executable on both nodes
          on: nodes
          run: |
            test -x /etc/ha.d/resource.d/nfs-share || { echo "The script is missing or not executable."; exit 1; }
      - command:
          description: nfs-share starts and stops the unit nfs-server, and both actions can be repeated
          on: nodes
          run: |
            {{run check-script-actions.sh}} 'nfs-server|nfs-kernel-server' /etc/ha.d/resource.d/nfs-share
      - haresources: { ip: "{{vip}}", preferred-node: node1, before: [nfs-share] }
      - exported: { path: /srv/share, to: "{{network}}/{{prefix}}", options: [rw], on: one-node }
      - command: { description: The status action of nfs-share prints running on exactly one node, run: /etc/ha.d/resource.d/nfs-share status, on: one-node, matches: '^(?![^]*[Nn][Oo][Tt] [Rr]unning)[^]*([Rr]unning|OK)' }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
      - unit: { name: nfs-server, enabled: false, on: nodes }
      - failover: {}
    hints:
      - A resource script needs only three actions. You can pass two of them straight to systemctl.
      - "Heartbeat searches the output of the status action for the word running. Put the script in /etc/ha.d/resource.d on both nodes and make it executable. Add its name to haresources, to the left of the address."
    undo:
      - description: execute permission for the script on node2
        on: node2
        run: chmod -x /etc/ha.d/resource.d/nfs-share
        redo: chmod +x /etc/ha.d/resource.d/nfs-share
      - description: the status output that Heartbeat expects (the script passes status to systemctl)
        on: nodes
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/resource.d/nfs-share 's/start|stop/&|status/'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/resource.d/nfs-share"
      - description: the correct start order (the address would start before the NFS server)
        on: nodes
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/haresources '1c node1 IPaddr2::{{vip}}/{{prefix}}/{{device}} nfs-share'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/haresources"
      - description: a single active NFS server (it was also started on node2)
        on: node2
        run: systemctl start nfs-server
        redo: systemctl stop nfs-server
      - description: the stop action on node2
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/resource.d/nfs-share 's/start|stop/start/'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/resource.d/nfs-share"

  - id: client
    title: Mount the export from a client
    timeout: 60
    checks:
      - mount: { target: /mnt/share, source: "{{vname}}:/srv/share", type: nfs, options: [soft], on: storage }
      - { use: file-has-text, with: { description: The NFS server has the file that storage wrote, path: /srv/share/from-storage, on: one-node } }
    hints:
      - The storage VM is now the client. It mounts the export using the virtual host name, without knowing which node is active.
      - Use mount -t nfs with the soft option, so that your shell does not hang during the drill. Then write a file to the mount. If that is denied, check the owner of /srv/share on the nodes.
    undo:
      - description: the mount
        on: storage
        run: umount /mnt/share
        redo: |
          mount -t nfs -o soft,timeo=30,retrans=2 {{vname}}:/srv/share /mnt/share
      - description: the file
        on: storage
        run: mv /mnt/share/from-storage /mnt/share/kept
        redo: mv /mnt/share/kept /mnt/share/from-storage
drills:
  - id: power-cut
    title: Cut the power to the active NFS server
    question:
      text: What happens to your file?
      choices:
        - The client can still read it
        - The client cannot read it, but a node still has it
        - It is gone from both nodes
      answer: The client cannot read it, but a node still has it
    compare: power cut, NFS server
    active: { address: "{{vip}}" }
    fault: { power-off: "{{active}}" }
    outage: { command: "timeout 2 bash -c '< /dev/tcp/{{vip}}/2049'", from: storage, maxSeconds: 240, minSeconds: 0 }
    timeout: 240
    then:
      - exported: { path: /srv/share, on: one-node }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
      - command: { description: storage can no longer read the file that it wrote, run: timeout 3 cat /mnt/share/from-storage, on: storage, exit: 1 }
        proves: data-lost
    after:
      - heartbeat-members: { nodes: all }
      - exported: { path: /srv/share, on: one-node }
      - command: { description: The file is still on the node that originally stored it, run: cat /srv/share/from-storage, on: one-node, matches: '\w' }
coldStart:
  start: [{ on: nodes, run: systemctl start heartbeat }]
  tasks: [prepare, script]
  client: { command: "timeout 2 bash -c '< /dev/tcp/{{vip}}/2049'", from: storage }
takeaways:
  - A resource script is any executable that supports start, stop and status. Heartbeat searches the output of status for "running" or "OK".
  - Do not pass the status action to systemctl. Heartbeat interprets "active (exited)" as stopped.
  - Directories with the same path on two nodes are still separate directories. After a takeover, clients see different files.
  - For clients to see the same files after a takeover, the storage must be shared or replicated.
manPages: ["exports(5)", "nfs.conf(5)", "nfs(5)", "systemctl(1)"]
