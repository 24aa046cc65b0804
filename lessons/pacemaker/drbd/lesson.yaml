# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: drbd
title: One disk, two machines (DRBD)
minutes: 50
machines: 2
requires: [virtual-ip]
start:
  description: Removing what the lessons before this one left; the virtual address stays
  steps:
    - on: storage
      run: |
        if grep -q " /mnt/share nfs" /proc/mounts; then umount --force --lazy /mnt/share; fi
        rm -f /etc/exports.d/halab.exports
        systemctl disable --quiet --now nfs-server
    - on: node1
      run: |
        # Stop them before deleting them: the cluster never settles with an orphaned clone.
        for id in $(cibadmin --query --scope resources | xmllint --xpath "//primitive[not(@type='IPaddr2')]/@id" - 2> /dev/null | sed 's/.*="\(.*\)"/\1/'); do
            crm_resource --resource "$id" --meta --set-parameter target-role --parameter-value Stopped > /dev/null
        done
        crm_resource --wait
        cibadmin --replace --scope constraints --xml-text '<constraints/>'
        cibadmin --query --scope resources > /run/halab-resources.xml
        python3 - /run/halab-resources.xml <<END
        import sys, xml.etree.ElementTree as tree
        file = tree.parse(sys.argv[1])
        root = file.getroot()
        address = "instance_attributes/nvpair[@value='{{vip}}']"
        vip = [one for one in root.iter("primitive") if one.find(address) is not None]
        root[:] = vip
        file.write(sys.argv[1])
        END
        cibadmin --replace --scope resources --xml-file /run/halab-resources.xml
        crm_resource --wait
    - on: nodes
      run: |
        rm -f /etc/nfs.conf.d/halab.conf
        iscsiadm --mode node --logout > /dev/null 2>&1 || true
        iscsiadm --mode node --op delete > /dev/null 2>&1 || true
        systemctl disable --quiet --now open-iscsi iscsid
    - on: storage
      run: |
        systemctl disable --quiet --now tgt
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - property: { name: stonith-enabled, is: false }
  - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
  - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once, monitor: true }
tasks:
  - id: connect
    title: Join two disks
    timeout: 30
    checks:
      - drbd: { connected: true }
      - command: { description: "r0 joins /dev/vdb of both nodes, by protocol C", run: "drbdadm dump r0 | tr -s ' \\n' ' '", on: nodes, matches: '^(?=.* protocol C;)(?=.* on node1 [^}]*/dev/vdb;)(?=.* on node2 [^}]*/dev/vdb;)' }
      - unit: { name: drbd, enabled: false, on: nodes }
    hints:
      - One file, the same on both nodes, says everything. Then each node makes its own half ready.
      - The file is /etc/drbd.d/r0.res. After it come drbdadm create-md, which writes the metadata, and drbdadm up, on both nodes.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo tee /etc/drbd.d/r0.res <<END
        resource r0 {
            device    /dev/drbd0;
            disk      /dev/vdb;
            meta-disk internal;
            net  { protocol C; }
            disk { c-plan-ahead 0; resync-rate 40M; }
            on node1 { address {{node1_ip}}:7789; }
            on node2 { address {{node2_ip}}:7789; }
        }
        END
        $ sudo drbdadm create-md r0
        $ sudo drbdadm up r0
        ```

        If one waits for the other (`cs:WFConnection`), the second is not up, or its
        file differs.
    solution:
      common:
        - on: nodes
          run: |
            cat > /etc/drbd.d/r0.res <<END
            resource r0 {
                device    /dev/drbd0;
                disk      /dev/vdb;
                meta-disk internal;
                net  { protocol C; }
                disk { c-plan-ahead 0; resync-rate 40M; }
                on node1 { address {{node1_ip}}:7789; }
                on node2 { address {{node2_ip}}:7789; }
            }
            END
            systemctl disable --quiet drbd
            modprobe drbd
            # Keep existing metadata, which records the state of the data.
            drbdadm dump-md r0 > /dev/null 2>&1 || drbdadm status r0 > /dev/null 2>&1 || drbdadm create-md --force r0
            drbdadm adjust r0
    undo:
      - description: the connection
        on: node2
        run: drbdadm disconnect r0
        redo: drbdadm connect r0
      - description: the rule that DRBD is not started at boot beside the cluster
        on: node1
        run: systemctl enable --quiet --no-reload drbd
        redo: systemctl disable --quiet --no-reload drbd
      - description: the resource's file on one node
        on: node2
        run: mv /etc/drbd.d/r0.res /run/halab-kept
        redo: mv /run/halab-kept /etc/drbd.d/r0.res

  - id: sync
    title: Make both sides equal
    timeout: 120
    checks:
      - drbd: { connected: true, disk: UpToDate }
    hints:
      - Inconsistent on both sides means that DRBD does not know which one is right. You know something that it does not.
      - Both disks are new, so neither has anything worth keeping, and nothing need be copied. drbdadm(8) can declare that with a new UUID and a cleared bitmap.
      - |
        ```
        node1$ sudo drbdadm new-current-uuid --clear-bitmap r0/0
        ```

        If a disk says Diskless: `sudo drbdadm attach r0` there, and wait until it is
        synced.
    solution:
      common:
        - on: node1
          run: |
            # Skip the initial sync only if neither side has data.
            if [ "$(drbdadm dstate r0)" = Inconsistent/Inconsistent ]; then
              drbdadm new-current-uuid --clear-bitmap r0/0
            fi
        - on: nodes
          run: |
            if drbdadm dstate r0 | grep -q '^Diskless'; then drbdadm attach r0; fi
    undo:
      - description: one of the disks
        on: node2
        run: drbdadm detach r0
        redo: drbdadm attach r0

  - id: by-hand
    title: Fail over by hand
    timeout: 30
    checks:
      - drbd: { connected: true, disk: UpToDate, primary: node2 }
      - mount: { target: /srv/data, source: /dev/drbd0, type: ext4, on: node2 }
      - command: { description: The file has a line from node1 and below it one from node2, run: cat /srv/data/history, on: node2, matches: 'node1.*\n(.*\n)*.*node2' }
    hints:
      - Only a primary may be written to, and mounted. So the file system is made, mounted and written on node1 while that is primary.
      - To hand over, go back down on node1 (umount, then secondary) before you go up on node2 (primary, then mount). Write a line into the same file there.
      - |
        ```
        node1$ sudo drbdadm primary r0
        node1$ sudo mkfs.ext4 /dev/drbd0
        node1$ sudo mkdir -p /srv/data
        node1$ sudo mount /dev/drbd0 /srv/data
        node1$ echo "node1 was here" | sudo tee /srv/data/history
        node1$ sudo umount /srv/data
        node1$ sudo drbdadm secondary r0
        ```

        Make the file system once only. What is already done on node1 you leave out.
        Then the other side:

        ```
        node2$ sudo mkdir -p /srv/data
        node2$ sudo drbdadm primary r0
        node2$ sudo mount /dev/drbd0 /srv/data
        node2$ echo "node2 was here" | sudo tee -a /srv/data/history
        ```
    solution:
      common:
        - on: node2
          run: |
            if mountpoint --quiet /srv/data; then umount /srv/data; fi
            drbdadm secondary r0
        - on: node1
          run: |
            drbdadm primary r0
            if ! blkid --probe /dev/drbd0 > /dev/null; then mkfs.ext4 -q /dev/drbd0; fi
            mkdir -p /srv/data
            mountpoint --quiet /srv/data || mount /dev/drbd0 /srv/data
            echo "node1 was here" > /srv/data/history
            umount /srv/data
            drbdadm secondary r0
        - on: node2
          run: |
            mkdir -p /srv/data
            drbdadm primary r0
            mount /dev/drbd0 /srv/data
            echo "node2 was here" >> /srv/data/history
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
    title: Let the cluster promote
    timeout: 120
    checks:
      - promoted: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 }, monitor: true, meta: { notify: true } }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
    hints:
      - DRBD runs on both nodes at once, in two roles. A resource that runs more than once is a clone, and one with roles a promotable clone.
      - First take your hands off, unmount and make both secondary. The agent is ocf:linbit:drbd; it needs drbd_resource, a monitor for each role, and the clone needs notify=true.
      - |
        First take your hands off:

        ```
        node2$ sudo umount /srv/data
        node2$ sudo drbdadm secondary r0
        ```

        Then with pcs:

        ```
        node1$ sudo pcs resource create --future disk ocf:linbit:drbd \
            drbd_resource=r0 \
            op start timeout=240s op promote timeout=90s \
            op demote timeout=90s op stop timeout=100s \
            op monitor interval=59s role=Promoted timeout=20s \
            op monitor interval=61s role=Unpromoted timeout=20s \
            promotable meta promoted-max=1 clone-max=2 notify=true
        ```

        or with crmsh, both in one commit:

        ```
        node1$ sudo crm configure
        crm(live/node1)configure# primitive disk ocf:linbit:drbd \
            params drbd_resource=r0 \
            op start timeout=240s interval=0s op promote timeout=90s interval=0s \
            op demote timeout=90s interval=0s op stop timeout=100s interval=0s \
            op monitor interval=59s role=Promoted timeout=20s \
            op monitor interval=61s role=Unpromoted timeout=20s
        crm(live/node1)configure# clone disk-clone disk \
            meta promotable=true promoted-max=1 clone-max=2 notify=true
        crm(live/node1)configure# commit
        crm(live/node1)configure# quit
        ```

        If the check speaks of a meta parameter:
        `sudo crm_resource --cleanup --resource disk`.
    solution:
      pcs:
        - on: node1
          run: |
            # Remove any earlier attempt that has a different name.
            if crm_resource --resource disk-clone --query-xml > /dev/null 2>&1; then exit; fi
            # Stop them before deleting them: the cluster never settles with an orphaned clone.
            for id in $(cibadmin --query --scope resources | xmllint --xpath "//primitive[not(@type='IPaddr2')]/@id" - 2> /dev/null | sed 's/.*="\(.*\)"/\1/'); do
                crm_resource --resource "$id" --meta --set-parameter target-role --parameter-value Stopped > /dev/null
            done
            crm_resource --wait
            cibadmin --replace --scope constraints --xml-text '<constraints/>'
            cibadmin --query --scope resources > /run/halab-resources.xml
            python3 - /run/halab-resources.xml <<END
            import sys, xml.etree.ElementTree as tree
            file = tree.parse(sys.argv[1])
            root = file.getroot()
            vip = [one for one in root.iter("primitive") if one.get("type") == "IPaddr2"]
            root[:] = vip
            file.write(sys.argv[1])
            END
            cibadmin --replace --scope resources --xml-file /run/halab-resources.xml
            crm_resource --wait
        - on: nodes
          run: |
            if crm_resource --resource disk-clone --query-xml > /dev/null 2>&1; then exit; fi
            if mountpoint --quiet /srv/data; then umount /srv/data; fi
            if drbdadm role r0 2> /dev/null | grep -q '^Primary'; then drbdadm secondary r0; fi
        - on: node1
          run: |
            if crm_resource --resource disk-clone --query-xml > /dev/null 2>&1; then
              pcs resource update disk \
                  op monitor interval=59s role=Promoted timeout=20s \
                  op monitor interval=61s role=Unpromoted timeout=20s
              pcs resource meta disk-clone promotable=true promoted-max=1 clone-max=2 notify=true
              exit
            fi
            pcs resource create --future disk ocf:linbit:drbd drbd_resource=r0 \
                op start timeout=240s op promote timeout=90s op demote timeout=90s op stop timeout=100s \
                op monitor interval=59s role=Promoted timeout=20s \
                op monitor interval=61s role=Unpromoted timeout=20s \
                promotable meta promoted-max=1 clone-max=2 notify=true
      crmsh:
        - on: node1
          run: |
            # Remove any earlier attempt that has a different name.
            if crm_resource --resource disk-clone --query-xml > /dev/null 2>&1; then exit; fi
            # Stop them before deleting them: the cluster never settles with an orphaned clone.
            for id in $(cibadmin --query --scope resources | xmllint --xpath "//primitive[not(@type='IPaddr2')]/@id" - 2> /dev/null | sed 's/.*="\(.*\)"/\1/'); do
                crm_resource --resource "$id" --meta --set-parameter target-role --parameter-value Stopped > /dev/null
            done
            crm_resource --wait
            cibadmin --replace --scope constraints --xml-text '<constraints/>'
            cibadmin --query --scope resources > /run/halab-resources.xml
            python3 - /run/halab-resources.xml <<END
            import sys, xml.etree.ElementTree as tree
            file = tree.parse(sys.argv[1])
            root = file.getroot()
            vip = [one for one in root.iter("primitive") if one.get("type") == "IPaddr2"]
            root[:] = vip
            file.write(sys.argv[1])
            END
            cibadmin --replace --scope resources --xml-file /run/halab-resources.xml
            crm_resource --wait
        - on: nodes
          run: |
            if crm_resource --resource disk-clone --query-xml > /dev/null 2>&1; then exit; fi
            if mountpoint --quiet /srv/data; then umount /srv/data; fi
            if drbdadm role r0 2> /dev/null | grep -q '^Primary'; then drbdadm secondary r0; fi
        - on: node1
          run: |
            crm configure load update - <<END
            primitive disk ocf:linbit:drbd params drbd_resource=r0 \
                op start timeout=240s interval=0s op promote timeout=90s interval=0s \
                op demote timeout=90s interval=0s op stop timeout=100s interval=0s \
                op monitor interval=59s role=Promoted timeout=20s \
                op monitor interval=61s role=Unpromoted timeout=20s
            clone disk-clone disk meta promotable=true promoted-max=1 clone-max=2 notify=true
            END
    undo:
      - description: the notifications
        on: node1
        run: |
          cibadmin --delete --xpath "//clone[primitive/@type='drbd']/meta_attributes/nvpair[@name='notify']"
        redo: configuration
      - description: the monitor of the promoted side
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='drbd']/operations/op[@name='monitor' and (@role='Promoted' or @role='Master')]"
        redo: configuration
      - description: the monitor of the unpromoted side
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='drbd']/operations/op[@name='monitor' and (@role='Unpromoted' or @role='Slave')]"
        redo: configuration

  - id: data
    title: Mount it where it is promoted
    timeout: 90
    checks:
      - resource: { agent: "ocf:heartbeat:Filesystem", with: { device: /dev/drbd0, directory: /srv/data }, started: once, monitor: true }
      - colocated: { resource: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } }, with: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 } }, role: Promoted }
      - ordered: { first: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 } }, then: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } }, action: promote }
      - mount: { target: /srv/data, source: /dev/drbd0, type: ext4, on: one-node, managed: true }
      - command: { description: The file from before is there, run: cat /srv/data/history, on: one-node, matches: 'node1.*\n(.*\n)*.*node2' }
    hints:
      - Where may it be mounted? Only where DRBD is promoted. And when? Only once it is. That is one constraint each.
      - A group would not do, for it knows nothing of roles. You need a colocation with the role Promoted of the clone, and an order that begins with promote.
      - |
        With pcs, on a copy whose configuration is pushed in one go:

        ```
        node1$ sudo pcs cluster cib plan.xml
        node1$ sudo pcs -f plan.xml resource create data ocf:heartbeat:Filesystem \
            device=/dev/drbd0 directory=/srv/data fstype=ext4 \
            op start timeout=60s op stop timeout=60s \
            op monitor interval=20s timeout=40s
        node1$ sudo pcs -f plan.xml constraint colocation add data \
            with Promoted disk-clone score=INFINITY
        node1$ sudo pcs -f plan.xml constraint order promote disk-clone \
            then start data
        node1$ sudo pcs cluster cib-push plan.xml --config
        ```

        or with crmsh, in one commit:

        ```
        node1$ sudo crm configure
        crm(live/node1)configure# primitive data ocf:heartbeat:Filesystem \
            params device=/dev/drbd0 directory=/srv/data fstype=ext4 \
            op start timeout=60s interval=0s op stop timeout=60s interval=0s \
            op monitor interval=20s timeout=40s
        crm(live/node1)configure# colocation data-on-disk inf: \
            data disk-clone:Promoted
        crm(live/node1)configure# order disk-then-data Mandatory: \
            disk-clone:promote data:start
        crm(live/node1)configure# commit
        crm(live/node1)configure# quit
        ```

        If the check speaks of a failed start:
        `sudo crm_resource --cleanup --resource data`.
    solution:
      pcs:
        - on: node1
          run: |
            cibadmin --replace --scope constraints --xml-text '<constraints/>'
            # An earlier attempt that is still running gets 20 seconds to stop, which is enough here.
            cibadmin --delete-all --force --xpath "//primitive[@type='Filesystem']"
            cibadmin --query > /run/halab-cib.xml
            pcs -f /run/halab-cib.xml resource create data ocf:heartbeat:Filesystem \
                device=/dev/drbd0 directory=/srv/data fstype=ext4 \
                op start timeout=60s op stop timeout=60s op monitor interval=20s timeout=40s
            pcs -f /run/halab-cib.xml constraint colocation add data with Promoted disk-clone score=INFINITY
            pcs -f /run/halab-cib.xml constraint order promote disk-clone then start data
            # Apply everything at once, or the file system could start on the node without the disk.
            # Replace only the configuration, because the saved status is already stale.
            cibadmin --replace --scope configuration --xml-file /run/halab-cib.xml
      crmsh:
        - on: node1
          run: |
            cibadmin --replace --scope constraints --xml-text '<constraints/>'
            crm configure load update - <<END
            primitive data ocf:heartbeat:Filesystem \
                params device=/dev/drbd0 directory=/srv/data fstype=ext4 \
                op start timeout=60s interval=0s op stop timeout=60s interval=0s \
                op monitor interval=20s timeout=40s
            colocation data-on-disk inf: data disk-clone:Promoted
            order disk-then-data Mandatory: disk-clone:promote data:start
            END
    undo:
      - description: the role in the colocation
        on: node1
        run: |
          cibadmin --query --scope constraints > /run/halab-constraints.xml
          sed -i 's/ with-rsc-role="[A-Za-z]*"//' /run/halab-constraints.xml
          cibadmin --replace --scope constraints --xml-file /run/halab-constraints.xml
        redo: configuration
      - description: the promotion in the order (it waits for the start only)
        on: node1
        run: |
          cibadmin --query --scope constraints > /run/halab-constraints.xml
          sed -i 's/first-action="promote"/first-action="start"/' /run/halab-constraints.xml
          cibadmin --replace --scope constraints --xml-file /run/halab-constraints.xml
        redo: configuration
      - description: the monitor of the file system
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@type='Filesystem']/operations/op[@name='monitor']"
        redo: configuration
drills:
  - id: unmounted
    title: The file system is unmounted behind the cluster's back
    active: { agent: "ocf:heartbeat:Filesystem", with: { device: /dev/drbd0, directory: /srv/data } }
    fault: { stop-resource: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } } }
    timeout: 120
    then:
      - mount: { target: /srv/data, type: ext4, on: one-node, managed: true }
    after:
      - promoted: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 }, monitor: true }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
  - id: power-cut
    title: Pull the plug on the node with the data
    active: { agent: "ocf:heartbeat:Filesystem", with: { device: /dev/drbd0, directory: /srv/data } }
    fault: { power-off: "{{active}}" }
    timeout: 150
    then:
      - drbd: { connected: false, primary: one-node }
      - mount: { target: /srv/data, type: ext4, on: one-node, managed: true }
      - command: { description: The file from before is there, run: cat /srv/data/history, on: one-node, matches: 'node1.*\n(.*\n)*.*node2' }
    after:
      - online: { nodes: all, dc: true }
      - promoted: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 }, monitor: true }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - mount: { target: /srv/data, type: ext4, on: one-node, managed: true }
takeaways:
  - DRBD copies every write to a second machine before it says that the write is done (protocol C), as long as the two are connected.
  - Only the primary may be mounted. The secondary keeps its copy and lets nobody near it.
  - UpToDate can be used; Inconsistent cannot take over, for it is somewhere in the middle of a copy.
  - Each node remembers which blocks the other lacks, so that after an absence only those are copied.
  - A promotable clone runs on all nodes and is promoted on one.
  - Colocation names the role, and order begins with promote. A start is not enough.
  - StandAlone means that the two sides refuse each other, most often because both were primary. That is a split brain, and you decide whose data is given up.
manPages: ["drbd.conf-8.4(5)", "drbdadm(8)", "drbdsetup(8)", "ocf_linbit_drbd(7)", "ocf_heartbeat_Filesystem(7)"]
