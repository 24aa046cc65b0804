# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: nfs-mount
title: A mount that follows (NFS)
minutes: 30
machines: 3
storageRole: the NFS server
requires: [virtual-ip]
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - property: { name: stonith-enabled, is: false }
  - hosts: { name: storage, ip: "{{storage_ip}}", on: all }
  - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
tasks:
  - id: export
    title: Export a directory from the third machine
    checks:
      - exported: { path: /srv/export, to: "{{network}}/{{prefix}}", options: [rw], on: storage }
      - unit: { name: nfs-server, active: true, enabled: true, on: storage }
      - command: { description: There is a page in /srv/export on storage, run: cat /srv/export/index.html, on: storage, matches: '\w' }
    hints:
      - All of this happens on storage, as on any file server. It is no member of the cluster.
      - A file in /etc/exports.d whose name ends in .exports says what is exported to whom. nfs-server serves it, and exportfs makes a change known.
      - |
        ```
        storage$ sudo mkdir -p /srv/export /etc/exports.d
        storage$ echo 'Hello from storage' | sudo tee /srv/export/index.html
        storage$ echo '/srv/export {{network}}/{{prefix}}(rw,sync,no_subtree_check)' |
            sudo tee /etc/exports.d/halab.exports
        storage$ sudo systemctl enable --now nfs-server
        storage$ sudo exportfs -ra
        ```
    solution:
      common:
        - on: storage
          run: |
            set -e
            mkdir -p /srv/export /etc/exports.d
            echo 'Hello from storage' > /srv/export/index.html
            echo '/srv/export {{network}}/{{prefix}}(rw,sync,no_subtree_check)' > /etc/exports.d/halab.exports
            systemctl enable --quiet --now nfs-server
            exportfs -ra
    undo:
      - description: the export
        on: storage
        run: exportfs -u {{network}}/{{prefix}}:/srv/export
        redo: exportfs -r
      - description: the right to write
        on: storage
        run: exportfs -o ro,sync,no_subtree_check {{network}}/{{prefix}}:/srv/export
        redo: exportfs -r
      - description: the server's start at boot
        on: storage
        run: systemctl disable --quiet --no-reload nfs-server
        redo: systemctl enable --quiet --no-reload nfs-server
      - description: the page
        on: storage
        run: mv /srv/export/index.html /run/halab-kept
        redo: mv /run/halab-kept /srv/export/index.html

  - id: mount
    title: Let the cluster mount it
    timeout: 120
    checks:
      - resource: { agent: "ocf:heartbeat:Filesystem", with: { device: "storage:/srv/export", directory: /srv/web }, started: once, monitor: true }
      - mount: { target: /srv/web, source: "storage:/srv/export", type: nfs, on: one-node, managed: true }
    hints:
      - What you did with mount and umount, an agent does now. It is called Filesystem, whatever the file system.
      - It needs device, directory and fstype, the same three things that mount(8) wants to know. And a monitor operation.
      - |
        With pcs:

        ```
        node1$ sudo pcs resource create web-files ocf:heartbeat:Filesystem \
            device=storage:/srv/export directory=/srv/web fstype=nfs \
            op start timeout=60s op monitor interval=10s timeout=20s
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure primitive web-files ocf:heartbeat:Filesystem \
            params device=storage:/srv/export directory=/srv/web fstype=nfs \
            op start timeout=60s interval=0s op monitor interval=10s timeout=20s
        ```

        If the check speaks of a mount by hand: `sudo umount /srv/web` on that node.
    solution:
      pcs:
        - on: node1
          run: |
            # Remove any earlier attempt, whatever its name. If it is running, it gets
            # 20 seconds to stop, which is enough as long as storage is reachable.
            cibadmin --delete-all --force --xpath "//primitive[@type='Filesystem'][instance_attributes/nvpair[@value='/srv/web']]"
            crm_resource --wait
        - on: nodes
          run: |
            # Also remove any manual mount.
            if mountpoint --quiet /srv/web; then umount /srv/web; fi
        - on: node1
          run: |
            pcs resource create web-files ocf:heartbeat:Filesystem \
                device=storage:/srv/export directory=/srv/web fstype=nfs \
                op start timeout=60s op monitor interval=10s timeout=20s
      crmsh:
        - on: node1
          run: |
            # Remove any earlier attempt, whatever its name. If it is running, it gets
            # 20 seconds to stop, which is enough as long as storage is reachable.
            cibadmin --delete-all --force --xpath "//primitive[@type='Filesystem'][instance_attributes/nvpair[@value='/srv/web']]"
            crm_resource --wait
        - on: nodes
          run: |
            # Also remove any manual mount.
            if mountpoint --quiet /srv/web; then umount /srv/web; fi
        - on: node1
          run: |
            crm configure primitive web-files ocf:heartbeat:Filesystem \
                params device=storage:/srv/export directory=/srv/web fstype=nfs \
                op start timeout=60s interval=0s \
                op monitor interval=10s timeout=20s
    undo:
      - description: the monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='Filesystem']/operations/op[@name='monitor']"
        redo: configuration
      - description: the cluster's part in it (it is mounted by hand)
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
    title: Keep mount and address together, in order
    timeout: 120
    checks:
      - colocated: { resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } }, with: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/web } } }
      - ordered: { first: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/web } }, then: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" } } }
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
      - mount: { target: /srv/web, type: nfs, on: one-node, managed: true }
    hints:
      - Two resources belong on one node, one after the other. The shortest way to say both is a group.
      - A group starts its members in the order in which they are written, and stops them in reverse. Which of the two must be there before the first client comes?
      - |
        With pcs:

        ```
        node1$ sudo pcs resource group add web web-files vip
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure group web web-files vip
        ```

        If the group is there and its order is wrong: with pcs
        `sudo pcs resource group add web web-files --before vip`, with crmsh
        `sudo crm configure modgroup web remove web-files` and then
        `sudo crm configure modgroup web add web-files before vip`.
    solution:
      pcs:
        - on: node1
          run: |
            # If a group has these two in the wrong order, reorder it instead of recreating it.
            if cibadmin --query --xpath "//group[primitive/@type='Filesystem']" > /dev/null 2>&1; then
              pcs resource group add web web-files --before vip
            else
              pcs resource group add web web-files vip
            fi
      crmsh:
        - on: node1
          run: |
            crm configure load update - <<END
            group web web-files vip
            END
    undo:
      - description: the group (both are left to chance)
        on: node1
        run: |
          cibadmin --query --scope resources > /run/halab-resources.xml
          sed -i -E '/<\/?group/d' /run/halab-resources.xml
          cibadmin --replace --scope resources --xml-file /run/halab-resources.xml
        redo: configuration
      - description: the right order
        on: node1
        run: |
          cibadmin --query --scope resources > /run/halab-resources.xml
          python3 - /run/halab-resources.xml <<END
          import sys, xml.etree.ElementTree as tree
          file = tree.parse(sys.argv[1])
          for group in file.iter("group"):
              group[:] = reversed(group)
          file.write(sys.argv[1])
          END
          cibadmin --replace --scope resources --xml-file /run/halab-resources.xml
        redo: configuration

  - id: patience
    title: Say how long to wait for a dead file server
    timeout: 120
    checks:
      - mount: { target: /srv/web, type: nfs, options: [soft], on: one-node, managed: true }
      - operation: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/web }, name: stop, timeout-at-least: 60 }
    hints:
      - Two different patiences. How long the kernel waits for the server is a mount option; how long Pacemaker waits for the agent is a timeout of the operation.
      - The agent passes its parameter `options` on to mount(8); nfs(5) has soft, timeo and retrans. The timeout belongs to the operation stop.
      - |
        With pcs:

        ```
        node1$ sudo pcs resource update web-files \
            options=soft,timeo=30,retrans=1 op stop timeout=120s
        ```

        With crmsh, either in an editor (`sudo crm configure edit web-files`) or the
        whole resource again:

        ```
        node1$ sudo crm configure load update - <<END
        primitive web-files ocf:heartbeat:Filesystem \
            params device=storage:/srv/export directory=/srv/web \
                fstype=nfs options="soft,timeo=30,retrans=1" \
            op monitor interval=10s timeout=20s \
            op start timeout=60s interval=0s \
            op stop timeout=120s interval=0s
        END
        ```
    solution:
      pcs:
        - on: node1
          run: |
            pcs resource update web-files options=soft,timeo=30,retrans=1 \
                op stop timeout=120s
      crmsh:
        - on: node1
          run: |
            crm configure load update - <<END
            primitive web-files ocf:heartbeat:Filesystem \
                params device=storage:/srv/export directory=/srv/web fstype=nfs options="soft,timeo=30,retrans=1" \
                op monitor interval=10s timeout=20s \
                op start timeout=60s interval=0s \
                op stop timeout=120s interval=0s
            END
    undo:
      - description: the mount option soft
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='Filesystem']/instance_attributes/nvpair[@name='options']"
          crm_resource --wait
        redo: configuration
      - description: the timeout of the stop
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='Filesystem']/operations/op[@name='stop']"
        redo: configuration
drills:
  - id: power-cut
    title: Pull the plug on the active node
    compare: power cut, an address with files from NFS
    active: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/web } }
    fault: { power-off: "{{active}}" }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 120, minSeconds: 0 }
    timeout: 120
    then:
      - mount: { target: /srv/web, type: nfs, on: one-node, managed: true }
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
    after:
      - online: { nodes: all, dc: true }
      - mount: { target: /srv/web, type: nfs, on: one-node, managed: true }
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
  - id: server-lost
    title: The active node loses its way to the file server
    active: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/web } }
    fault:
      description: "On {{active}} every packet to the NFS server on storage is dropped"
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
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
      - command: { description: The page can be read on exactly one node, run: timeout 3 cat /srv/web/index.html, on: one-node, matches: '\w' }
    after:
      - online: { nodes: all, dc: true }
      - mount: { target: /srv/web, type: nfs, on: one-node, managed: true }
takeaways:
  - A mount is a resource like any other. The agent Filesystem handles every kind of file system, of the network too.
  - Without a constraint Pacemaker spreads resources over the nodes, also those that need each other.
  - A group says two things at once. Its members run on one node, and start in the order in which they are written.
  - What clients come through, the address, mostly starts last and stops first.
  - A hard mount waits for its server for ever, and so does everything that touches it, the unmount too.
  - A stop that does not end in time is a failed stop, and without fencing the resource is then blocked.
  - A timeout of an operation must be longer than what it waits for.
manPages: ["ocf_heartbeat_Filesystem(7)", "nfs(5)", "exports(5)", "exportfs(8)", "mount(8)", "nft(8)"]
