# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: nfs-mount
title: NFS mounts and constraints
minutes: 30
machines: 3
extraMachine: the NFS server
requires: [virtual-ip]
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - property: { name: stonith-enabled, is: false }
  - hosts: { name: storage, ip: "{{storage_ip}}", on: all }
  - use: vip-running
tasks:
  - id: export
    title: Export a directory from storage
    checks:
      - exported: { path: /srv/export, to: "{{network}}/{{prefix}}", options: [rw, sync, root_squash], on: storage }
      - unit: { name: nfs-server, active: true, enabled: true, on: storage }
      - command: { description: /srv/export on storage contains a web page, run: cat /srv/export/index.html, on: storage, matches: '\w' }
      - command:
          description: The export is defined in a file, so it survives a reboot
          run: |
            if ! grep -qsE '^[[:space:]]*"?/srv/export/?"?[[:space:]]' /etc/exports /etc/exports.d/*.exports; then
                echo 'Neither /etc/exports nor /etc/exports.d/*.exports lists /srv/export'
                exit 1
            fi
            echo 'An export file lists /srv/export'
          on: storage
    hints:
      - Do all of this on storage. It is an ordinary file server, not a cluster member.
      - Define the export in a file under /etc/exports.d whose name ends in .exports. Start nfs-server, and apply changes with exportfs.
      - Create /etc/exports.d, and put the line from the text in halab.exports. `systemctl enable --now` starts and enables a unit, and `exportfs -ra` rereads the export files.
    undo:
      - description: the export
        on: storage
        run: exportfs -u {{network}}/{{prefix}}:/srv/export
        redo: exportfs -r
      - description: write access
        on: storage
        run: exportfs -o ro,sync,no_subtree_check {{network}}/{{prefix}}:/srv/export
        redo: exportfs -r
      - description: synchronous writes
        on: storage
        run: exportfs -o rw,async,no_subtree_check {{network}}/{{prefix}}:/srv/export
        redo: exportfs -r
      - description: root squashing
        on: storage
        run: exportfs -o rw,sync,no_subtree_check,no_root_squash {{network}}/{{prefix}}:/srv/export
        redo: exportfs -r
      - description: the export file
        on: storage
        run: mv /etc/exports.d/halab.exports /run/halab-kept
        redo: mv /run/halab-kept /etc/exports.d/halab.exports
      - description: the enabled nfs-server unit
        on: storage
        run: systemctl disable --quiet --no-reload nfs-server
        redo: systemctl enable --quiet --no-reload nfs-server
      - description: the web page
        on: storage
        run: mv /srv/export/index.html /run/halab-kept
        redo: mv /run/halab-kept /srv/export/index.html

  - id: mount
    title: Create a resource for the NFS mount
    timeout: 120
    checks:
      - resource: { agent: "ocf:heartbeat:Filesystem", with: { device: "storage:/srv/export", directory: /srv/web }, started: once, monitor: true }
      - mount: { target: /srv/web, source: "storage:/srv/export", type: nfs, on: one-node, managed: true }
      - operation: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/web }, name: monitor, interval-at-most: 10 }
      - operation: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/web }, name: start, timeout-at-least: 60 }
    hints:
      - A resource agent now does what you did with mount and umount. The Filesystem agent handles every type of file system.
      - The agent needs device, directory and fstype, just as mount(8) does. Add a monitor operation too.
      - Create the resource as you created vip. The device is storage:/srv/export, and the type is nfs. Each operation has its own `op`, such as `op start timeout=60s`.
      - |
        <!-- pcs -->
        To correct an operation, use a command such as `sudo pcs resource update web-files op start timeout=60s`.
        <!-- crmsh -->
        To correct an operation, run `sudo crm configure edit web-files`.
        <!-- end -->
      - If the check reports a manual mount, run `sudo umount /srv/web` on that node.
    undo:
      - description: the monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='Filesystem']/operations/op[@name='monitor']"
        redo: configuration
      - description: the short monitor interval
        on: node1
        run: "{{run set-operation.sh}} Filesystem monitor interval 60s"
        redo: configuration
      - description: the start timeout
        on: node1
        run: "{{run set-operation.sh}} Filesystem start timeout 20s"
        redo: configuration
      - description: the cluster resource (the export is mounted by hand)
        on: node1
        run: |
          cibadmin --query --scope resources > /run/halab-kept.xml
          cibadmin --delete-all --force --xpath "//primitive[@type='Filesystem']"
          crm_resource --wait
          # The agent created the mount point where it started, which may be the other node.
          mkdir -p /srv/web
          mount -t nfs storage:/srv/export /srv/web
        redo: |
          umount /srv/web
          cibadmin --replace --scope resources --xml-file /run/halab-kept.xml

  - id: group
    title: Keep the mount and the address together
    syllabus: [lpic/constraints]
    timeout: 120
    checks:
      - colocated: &with-files { resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }, with: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/web } } }
      - ordered: &after-files { first: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/web } }, then: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } } }
      - use: vip-running
      - mount: { target: /srv/web, type: nfs, on: one-node, managed: true }
      - failover: {}
    hints:
      - The two resources must run on the same node and start in sequence. A group expresses both requirements at once.
      - A group starts its members in the listed order and stops them in reverse. Which resource must be ready before the first client connects?
      - |
        <!-- pcs -->
        If the group has the wrong order, run `sudo pcs resource group add web web-files --before vip`.
        <!-- crmsh -->
        If the group has the wrong order, run `sudo crm configure modgroup web remove web-files` and then `sudo crm configure modgroup web add web-files before vip`.
        <!-- end -->
    undo:
      - description: the group (the two resources are placed independently)
        on: node1
        run: "{{run ungroup.sh}}"
        redo: configuration
      - description: the correct start order
        on: node1
        run: "{{run start-first-in-group.sh}} IPaddr2"
        redo: configuration

  - id: patience
    title: Set timeouts for a file server outage
    timeout: 120
    checks:
      - mount: { target: /srv/web, type: nfs, options: [ro, soft, timeo=30, retrans=1], on: one-node, managed: true }
      - operation: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/web }, name: stop, timeout-at-least: 120 }
      - colocated: *with-files
      - ordered: *after-files
    hints:
      - There are two timeouts. Mount options set how long the kernel waits for the server. An operation timeout sets how long Pacemaker waits for the agent.
      - The agent passes its `options` parameter to mount(8). See nfs(5) for soft, timeo and retrans. Set the timeout on the stop operation.
      - If the mount does not restart, end the outage with `sudo nft delete table inet quiet` on storage. Then run `sudo crm_resource --cleanup --resource web-files` on a node.
    undo:
      - description: the mount option soft
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='Filesystem']/instance_attributes/nvpair[@name='options']"
          crm_resource --wait
        redo: configuration
      - description: the mount option ro
        on: node1
        run: |
          crm_resource --resource web-files --set-parameter options --parameter-value soft,timeo=30,retrans=1
          crm_resource --wait
        redo: configuration
      - description: the stop timeout
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='Filesystem']/operations/op[@name='stop']"
        redo: configuration
drills:
  - id: power-cut
    title: Cut the power to the active node
    question:
      text: The failed node never unmounted the export. What does the survivor start?
      choices: [Neither resource, Only the address, Both resources]
      answer: Both resources
    compare: power cut, virtual IP with an NFS mount
    active: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/web } }
    fault: { power-off: "{{active}}" }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 120, minSeconds: 0 }
    timeout: 120
    then:
      - mount: { target: /srv/web, type: nfs, on: one-node, managed: true }
      - use: vip-running
    after:
      - online: { nodes: all, dc: true }
      - mount: { target: /srv/web, type: nfs, on: one-node, managed: true }
      - use: vip-running
  - id: server-lost
    title: Cut the active node off from the file server
    question:
      text: Both nodes stay online. What happens to the mount?
      choices: [It is blocked on the active node, It moves to the other node, It stays and returns errors]
      answer: It moves to the other node
    active: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/web } }
    fault:
      description: "{{active}} drops every packet to the NFS server on storage"
      on: "{{active}}"
      run: |
        nft -f - <<END
        table inet halab_drill {
          chain out {
            type filter hook output priority -300
            ip daddr {{storage_ip}} tcp dport 2049 drop
          }
        }
        END
      undo: nft delete table inet halab_drill 2> /dev/null || true
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 300, minSeconds: 5 }
    timeout: 300
    then:
      - mount: { target: /srv/web, type: nfs, on: one-node, managed: true }
      - use: vip-running
      - command: { description: The page can be read on exactly one node, run: timeout 3 cat /srv/web/index.html, on: one-node, matches: '\w' }
    after:
      - online: { nodes: all, dc: true }
      - mount: { target: /srv/web, type: nfs, on: one-node, managed: true }
coldStart:
  start: [{ on: nodes, run: systemctl start corosync pacemaker }]
  tasks: [export, mount, patience]
  client: { command: timeout 10 cat /srv/web/index.html, from: active }
challenge:
  title: Add a read-only mount to the service
  timeout: 120
  setup:
    - on: storage
      run: mkdir -p /srv/library && echo 'The manuals' > /srv/library/index.html
    - on: node1
      run: crm_resource --cleanup && crm_resource --wait --timeout 240
  checks:
    - exported: { path: /srv/library, to: "{{network}}/{{prefix}}", options: [ro], on: storage }
    - resource: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/manuals }, started: once, monitor: true }
    - mount: { target: /srv/manuals, source: "storage:/srv/library", type: nfs, options: [ro, soft, timeo=30, retrans=1], on: one-node, managed: true }
    - operation: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/manuals }, name: stop, timeout-at-least: 120 }
    - colocated:
        resource: &vip { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }
        with: &manuals { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/manuals } }
    - ordered: { first: *manuals, then: *vip }
    - colocated: *with-files
    - ordered: *after-files
    - use: vip-running
    - failover: {}
  hints:
    - You need a second export on storage and a second Filesystem resource. exports(5) has the option that forbids writing.
    - Use web-files as a model, including its mount options and its stop timeout. Where in the group does the new resource belong?
    - |
      <!-- pcs -->
      A new member joins a group at the end, unless you say otherwise. Look for "before" under `resource group add` in pcs(8).
      <!-- crmsh -->
      A new member joins a group at the end, unless you say otherwise. Look for "before" under `modgroup` in crm(8).
      <!-- end -->
  undo:
    - description: the write protection on the server
      on: storage
      run: exportfs -o rw,sync,no_subtree_check {{network}}/{{prefix}}:/srv/library
      redo: exportfs -r
    - description: the stop timeout
      on: node1
      run: cibadmin --delete --xpath "//primitive[@id='manuals']/operations/op[@name='stop']"
      redo: configuration
    - description: the monitor operation
      on: node1
      run: cibadmin --delete --xpath "//primitive[@id='manuals']/operations/op[@name='monitor']"
      redo: configuration
    - description: the mount option ro
      on: node1
      run: |
        crm_resource --resource manuals --set-parameter options --parameter-value soft,timeo=30,retrans=1
        crm_resource --wait
      redo: configuration
    - description: the correct start order
      on: node1
      run: "{{run start-first-in-group.sh}} IPaddr2"
      redo: configuration
takeaways:
  - Without constraints, Pacemaker spreads resources across the nodes, even if they depend on each other.
  - A group combines colocation and order. The address lets clients in, so it usually starts last.
  - A hard mount waits indefinitely for its server. A soft mount is safe only for reading.
  - A stop that times out has failed. Without fencing, the resource is then blocked, so allow for the agent's longest wait.
manPages: ["ocf_heartbeat_Filesystem(7)", "nfs(5)", "exports(5)", "exportfs(8)", "mount(8)", "nft(8)"]
