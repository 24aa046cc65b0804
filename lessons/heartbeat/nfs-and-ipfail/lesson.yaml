# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: nfs-and-ipfail
title: NFS mounts, ping nodes and ipfail
minutes: 30
machines: 3
extraMachine: the NFS server
requires: [auto-failback]
entry:
  - hosts: { name: storage, ip: "{{storage_ip}}", on: all }
  - ha-cf: { nodes: all, auto-failback: false }
  - heartbeat-members: { nodes: all }
  - haresources: { ip: "{{vip}}", preferred-node: node1 }
  - address: { ip: "{{vip}}", on: one-node, managed: true }
tasks:
  - id: export
    title: Export a directory from storage
    checks:
      - exported: { path: /srv/export, to: "{{network}}/{{prefix}}", options: [rw], on: storage }
      - unit: { name: nfs-server, active: true, enabled: true, on: storage }
      - { use: file-has-text, with: { description: There is a page in /srv/export on storage, path: /srv/export/index.html, on: storage } }
      - command:
          description: The export is defined in a file, so it survives a reboot
          on: storage
          run: |
            grep -qsE '^\s*"?/srv/export/?"?\s' /etc/exports /etc/exports.d/*.exports ||
                { echo "Neither /etc/exports nor /etc/exports.d/*.exports lists /srv/export."; exit 1; }
            echo "An export file lists /srv/export."
    hints:
      - Do all of this on storage. It is not a cluster node, and it sees node1 and node2 as ordinary NFS clients.
      - Define the export in a file in /etc/exports.d whose name ends in .exports. The nfs-server unit runs the server, and exportfs applies changes to the exports.
    undo:
      - description: the export
        on: storage
        run: exportfs -u {{network}}/{{prefix}}:/srv/export
        redo: exportfs -r
      - description: nfs-server enabled at boot
        on: storage
        run: systemctl disable --quiet --no-reload nfs-server
        redo: systemctl enable --quiet --no-reload nfs-server
      - description: the export file
        on: storage
        run: mv /etc/exports.d/halab.exports /run/halab-kept
        redo: mv /run/halab-kept /etc/exports.d/halab.exports

  - id: line
    title: Add the NFS mount to the resource group
    timeout: 240
    checks:
      - haresources: { ip: "{{vip}}", preferred-node: node1, before: ["Filesystem::storage:/srv/export::/srv/web"] }
      - mount: { target: /srv/web, source: "storage:/srv/export", type: nfs, options: [soft, timeo=30, retrans=1], on: one-node, managed: true }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
      - failover: {}
    hints:
      - Add one more resource to the existing line in haresources, on both nodes. The new resource must start before the address.
      - "The script is Filesystem. It takes the same information as mount(8): source, mount point, type and options, each preceded by two colons. Then tell node1 to acquire its resource group."
      - Heartbeat does not apply new options to an existing mount. After you have corrected haresources, unmount /srv/web, and tell node1 to acquire its group again.
    undo:
      - description: the mount in haresources on node2
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/haresources '1c node1 IPaddr2::{{vip}}/{{prefix}}/{{device}}'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/haresources"
      - description: the correct start order (the address would start before the mount)
        on: nodes
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/haresources -E 's/^(\S+) +(\S+) +(\S+)$/\1 \3 \2/'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/haresources"
      - description: the mount on the node that holds the group (it was moved to node2 by hand)
        on: nodes
        run: "{{run move-nfs-mount.sh}} node2"
        redo: "{{run move-nfs-mount.sh}} node1"
      - description: the mount options timeo and retrans
        on: node1
        run: |
          umount /srv/web
          mount -t nfs -o soft storage:/srv/export /srv/web
        redo: |
          umount /srv/web
          mount -t nfs -o soft,timeo=30,retrans=1 storage:/srv/export /srv/web

  - id: sight
    title: Configure a ping node and ipfail
    timeout: 90
    checks:
      - ha-cf: { nodes: all, auto-failback: false, ping: "{{storage_ip}}" }
      - heartbeat-members: { nodes: all }
      - command: { description: Heartbeat on both nodes can reach storage as a ping node, run: cl_status hbstatus -v, on: nodes, matches: '(^|\n){{storage_ip}}\s+ping' }
      - command:
          description: Heartbeat on both nodes runs ipfail as hacluster
          on: nodes
          run: |
            grep -qE '^\s*respawn\s+hacluster\s+\S+/ipfail\b' /etc/ha.d/ha.cf || { echo "ha.cf does not start ipfail as hacluster."; exit 1; }
            pgrep -x -u hacluster ipfail > /dev/null || { echo "No ipfail process is running as hacluster."; exit 1; }
            echo "ipfail is running as hacluster."
    hints:
      - Add two lines to ha.cf on both nodes. One names an address that responds whenever the network is working. The other starts the daemon that acts on the ping results.
      - The directives are ping and respawn. The daemon is ipfail, and it runs as the user hacluster. On Debian 13 it is in /usr/libexec/heartbeat. Then reload Heartbeat on both nodes, as you did for auto_failback.
    undo:
      - description: the ping node on node2
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf '/^ping/d'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"
      - description: ipfail
        on: nodes
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf '/^respawn/d'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"
      - description: the correct path to ipfail (ha.cf has the path from Heartbeat's sample file)
        on: node1
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf 's,libexec/heartbeat/ipfail,lib/heartbeat/ipfail,'
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"
      - description: hacluster as the user of ipfail
        on: node2
        run: |
          {{run pacemaker/edit-file.sh}} /etc/ha.d/ha.cf 's/^respawn hacluster/respawn root/'
          touch --reference=/run/halab-kept /etc/ha.d/ha.cf
        redo: "{{run pacemaker/restore-file.sh}} /etc/ha.d/ha.cf"
drills:
  - id: power-cut
    title: Cut the power to the active node
    question:
      text: The failed node never unmounts the export. What does the survivor start?
      choices:
        - Nothing
        - Only the address
        - The mount and the address
      answer: The mount and the address
    compare: power cut, virtual IP with an NFS mount
    active: { address: "{{vip}}" }
    fault: { power-off: "{{active}}" }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 180, minSeconds: 0 }
    timeout: 240
    then:
      - mount: { target: /srv/web, source: "storage:/srv/export", type: nfs, on: one-node, managed: true }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
    after:
      - heartbeat-members: { nodes: all }
      - mount: { target: /srv/web, type: nfs, on: one-node, managed: true }
  - id: cut-off
    title: Cut the active node off from storage
    question:
      text: Both nodes are alive. What moves to the peer?
      choices:
        - Nothing
        - The mount and the address
        - Only the address
      answer: The mount and the address
    active: { address: "{{vip}}" }
    fault:
      description: "{{active}} no longer receives packets from storage, but still receives heartbeats from its peer"
      on: "{{active}}"
      run: "{{run block-storage.sh}}"
      undo: nft delete table inet halab_drill 2> /dev/null || true
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 360, minSeconds: 5 }
    timeout: 400
    then:
      - address: { ip: "{{vip}}", on: one-node, managed: true }
      - mount: { target: /srv/web, type: nfs, on: one-node, managed: true }
      - command: { description: The page can be read on exactly one node, run: timeout 3 cat /srv/web/index.html, on: one-node, matches: '\w' }
    after:
      - heartbeat-members: { nodes: all }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
      - mount: { target: /srv/web, type: nfs, on: one-node, managed: true }
coldStart:
  start: [{ on: nodes, run: systemctl start heartbeat }]
  tasks: [export, line, sight]
  client: { command: timeout 3 test -s /srv/web/index.html, from: active }
takeaways:
  - The resources in a resource group move together. They start from left to right and stop from right to left.
  - An NFS mount is the simplest way to give both nodes the same files, but the NFS server becomes a single point of failure.
  - A node that loses the client network may still exchange heartbeats. Without ipfail, it keeps resources that no client can reach.
  - A ping node is an IP address that Heartbeat pings to test connectivity. ipfail moves the resources away from the node that reaches fewer ping nodes.
  - If both nodes lose the same ping node, nothing moves.
manPages: ["ha.cf(5)", "cl_status(1)", "ocf_heartbeat_Filesystem(7)", "exports(5)", "nfs(5)"]
