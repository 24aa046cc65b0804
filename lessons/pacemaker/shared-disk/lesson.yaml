# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: shared-disk
title: Shared storage with iSCSI
minutes: 40
machines: 3
extraMachine: the iSCSI target
requires: [virtual-ip]
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - property: { name: stonith-enabled, is: false }
tasks:
  - id: offer
    title: Export two LUNs from storage
    syllabus: [lpic/san, lpic/iscsi]
    timeout: 30
    checks:
      - command:
          description: storage exports /dev/vdb and /srv/throw-away.img over iSCSI, to node1 and node2 only
          on: storage
          run: |
            shown=$(tgtadm --lld iscsi --op show --mode target 2>&1) ||
                { echo "tgtd does not answer: ${shown##*: }"; exit 1; }
            disks=$(sed -n 's/.*Backing store path: //p' <<< "$shown" | grep -v None | xargs)
            clients=$(sed -n '/ACL information/,/^Target/p' <<< "$shown" | grep -v -e ACL -e ^Target | xargs)
            echo "disks: ${disks:-none}; for: ${clients:-nobody}"
          matches: "^disks: (?=[^;]*/dev/vdb)(?=[^;]*/srv/throw-away.img)[^;]*; for: (?=.*{{node1_ip}})(?=.*{{node2_ip}})(?!.*ALL)"
      - unit: { name: tgt.service, active: true, enabled: true, on: storage }
    hints:
      - The target service is called tgt, and it reads /etc/tgt/conf.d/*.conf. `sudo tgtadm --lld iscsi --op show --mode target` shows what it currently exports.
      - A target needs a name (iqn.2026-11.test.halab:disks), a backing-store line for each LUN, and an initiator-address line for each node that may log in. The second LUN is backed by a file, which you can create with `truncate`.
      - |
        ```
        storage$ sudo truncate --size 64M /srv/throw-away.img
        storage$ sudo tee /etc/tgt/conf.d/halab.conf <<END
        <target iqn.2026-11.test.halab:disks>
            backing-store /dev/vdb
            backing-store /srv/throw-away.img
            initiator-address {{node1_ip}}
            initiator-address {{node2_ip}}
        </target>
        END
        storage$ sudo systemctl enable --now tgt
        storage$ sudo tgt-admin --update ALL --force
        ```
    solution:
      common:
        - on: storage
          run: |
            truncate --size 64M /srv/throw-away.img
            cat > /etc/tgt/conf.d/halab.conf <<'EOF'
            <target iqn.2026-11.test.halab:disks>
                backing-store /dev/vdb
                backing-store /srv/throw-away.img
                initiator-address {{node1_ip}}
                initiator-address {{node2_ip}}
            </target>
            EOF
            systemctl enable --quiet --now tgt && tgt-admin --update ALL --force
    undo:
      - description: the restriction to the two nodes
        on: storage
        run: |
          tgtadm --lld iscsi --mode target --op bind --tid 1 --initiator-address ALL
        redo: tgtadm --lld iscsi --mode target --op unbind --tid 1 --initiator-address ALL
      - description: tgt being enabled at boot
        on: storage
        run: |
          systemctl disable --quiet --no-reload tgt
        redo: systemctl enable --quiet --no-reload tgt

  - id: login
    title: Log in to the target from both nodes
    syllabus: [ex436/iscsi, lpic/iscsi]
    timeout: 60
    checks:
      - command: &sessions
          description: Both nodes see the two LUNs
          on: nodes
          run: |
            for lun in 1 2; do
                disk=$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-$lun)
                [ -b "$disk" ] && echo "LUN $lun: $(lsblk --noheadings --nodeps --output SIZE "$disk" | xargs)" || echo "LUN $lun is not here."
            done
          matches: "^LUN 1: \\S+\\nLUN 2: 64M$"
      - command:
          description: Both nodes log in automatically at boot
          on: nodes
          run: |
            iscsiadm --mode node --op show 2>&1 | grep -e node.startup -e 'No records'
          matches: "^node.startup = automatic$"
      - unit: { name: open-iscsi.service, enabled: true, on: nodes }
    hints:
      - First discover the targets on storage, then log in. You do both with iscsiadm.
      - iscsiadm saves each discovered target under /etc/iscsi. The target's node.startup setting controls whether the node logs in at boot, and Debian's default is manual. The unit that logs in at boot is open-iscsi.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo iscsiadm --mode discovery --type sendtargets \
            --portal {{storage_ip}}
        $ sudo iscsiadm --mode node --op update \
            --name node.startup --value automatic
        $ sudo systemctl enable --now open-iscsi
        $ sudo iscsiadm --mode node --login
        ```

        If the last command reports an existing session, the service has already
        logged in.
    solution:
      common:
        - on: nodes
          run: |
            systemctl enable --quiet --now iscsid
            iscsiadm --mode discovery --type sendtargets --portal {{storage_ip}} &&
                iscsiadm --mode node --op update --name node.startup --value automatic
            systemctl enable --quiet --now open-iscsi
            iscsiadm --mode session > /dev/null 2>&1 || iscsiadm --mode node --login
            udevadm settle --timeout 20
    undo:
      - description: node2's iSCSI session
        on: node2
        run: |
          iscsiadm --mode node --logout
        redo: iscsiadm --mode node --login
      - description: the automatic login at boot
        on: node1
        run: |
          iscsiadm --mode node --op update --name node.startup --value manual
        redo: iscsiadm --mode node --op update --name node.startup --value automatic

  - id: twice
    title: Corrupt a file system with a double mount
    timeout: 30
    checks:
      - command:
          description: The file system on the scratch disk is corrupt
          on: nodes
          run: |
            disk=$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-2)
            e2fsck -fn "$disk" > /run/halab-fsck 2>&1
            case $? in
                0) echo "It is clean." ;;
                4|12) echo "It has errors." ;;
                *) grep -e 'bad magic' -ie 'no such' /run/halab-fsck | head -n 1 ;;
            esac
          matches: ^It has errors
      - mount: { target: /mnt, on: nowhere }
    hints:
      - Mount one ext4 file system on both nodes at once, and write to it from both. Each node assumes that it has the disk to itself.
      - A few files from one node may not be enough. Copy one directory to the file system from node1 and a different one from node2, then unmount it on both nodes. The node that unmounts last overwrites the other node's changes.
      - |
        ```
        node1$ sudo mkfs.ext4 -F /dev/disk/by-path/*-lun-2
        node1$ sudo mount /dev/disk/by-path/*-lun-2 /mnt
        node2$ sudo mount /dev/disk/by-path/*-lun-2 /mnt
        node2$ ls /mnt
        node1$ sudo cp -r /etc/systemd /etc/apt /etc/default /mnt
        node1$ sync
        node2$ sudo touch /mnt/from-node2
        node2$ sync
        node1$ sudo umount /mnt
        node2$ sudo umount /mnt
        ```

        The order matters: node2 must read the directory before node1 writes.
    solution:
      common:
        - on: node1
          run: |
            disk=$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-2)
            ! mountpoint --quiet /mnt || umount /mnt
            mkfs.ext4 -q -F "$disk"
        - on: nodes
          run: |
            ! mountpoint --quiet /mnt || umount /mnt
            mount "$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-2)" /mnt
            # A node that has cached the directory does not read it again.
            ls /mnt
        - on: node1
          run: |
            cp -r /etc/systemd /etc/apt /etc/default /mnt/ && sync
        - on: node2
          run: |
            touch /mnt/from-node2 && sync
        # Run one after the other: the second node overwrites the changes of the first.
        - on: node1
          run: umount /mnt
        - on: node2
          run: umount /mnt
    undo:
      - description: the corruption (e2fsck repairs it)
        on: node1
        run: |
          e2fsck -fy "$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-2)" > /dev/null || true
        redo: |
          # Remove the root directory, as a simple form of file system damage.
          debugfs -w -R "clri <2>" "$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-2)" 2> /dev/null

  - id: once
    title: Let the cluster mount the shared disk on one node
    syllabus: [ex436/shared-storage, lpic/architectures]
    timeout: 120
    checks:
      - resource: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/shared }, started: once, on: one-node, monitor: true }
      - mount: { target: /srv/shared, on: one-node, managed: true }
      - command:
          description: The resource uses a persistent device name that refers to LUN 1 on both nodes
          on: nodes
          run: |
            device=$(cibadmin --query --xpath "//primitive[.//nvpair[@value='/srv/shared']]//nvpair[@name='device']" 2> /dev/null | sed -n 's/.* value="\([^"]*\)".*/\1/p')
            here=$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-1)
            echo "${device:-No device is named.}"
            [ "$(readlink -f "${device:-/nowhere}")" = "$here" ]
          matches: ^/dev/disk/by-
      - command:
          description: The file system has multiple mount protection (MMP)
          on: nodes
          run: |
            dumpe2fs -h "$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-1)" 2>&1 | grep -e 'features' -e 'magic' | grep -ow -e mmp -e 'Bad magic.*' || echo "The mmp feature is not enabled."
          matches: ^mmp
      - command: &note
          description: The file /srv/shared/note exists on the shared disk
          on: one-node
          run: |
            cat /srv/shared/note
          matches: \S
      - failover: {}
    hints:
      - Run mkfs.ext4 once, on one node only. mmp is an ext4 feature, and mkfs.ext4 has an option that enables features. The resource agent is the one that you used for the NFS mount.
      - "`ls -l /dev/disk/by-path/` shows a link that ends in lun-1 and points to a device such as /dev/sda. That short name can differ between nodes and between boots, so use the full path of the link."
      - |
        Create the file system once, on one node:

        ```
        node1$ sudo mkfs.ext4 -O mmp /dev/disk/by-path/*-lun-1
        ```

        The resource needs the full device path, without wildcards. With pcs:

        ```text flavour=pcs
        node1$ DISK=$(ls /dev/disk/by-path/*-lun-1) &&
            sudo pcs resource create shared ocf:heartbeat:Filesystem \
            device=$DISK directory=/srv/shared fstype=ext4 \
            op monitor interval=20s timeout=40s OCF_CHECK_LEVEL=10 \
            op start timeout=90s op stop timeout=60s
        ```

        or with crmsh:

        ```text flavour=crmsh
        node1$ DISK=$(ls /dev/disk/by-path/*-lun-1) &&
            sudo crm configure primitive shared ocf:heartbeat:Filesystem \
            params device=$DISK directory=/srv/shared fstype=ext4 \
            op monitor interval=20s timeout=40s OCF_CHECK_LEVEL=10 \
            op start timeout=90s op stop timeout=60s
        ```

        Wait until the resource has started:

        ```
        node1$ sudo crm_resource --wait
        ```

        Finally, on the node that has the mount:

        ```text on=active
        $ echo kept | sudo tee /srv/shared/note
        $ sync
        ```
    solution:
      pcs:
        - on: node1
          run: &format |
            # Remove any earlier attempt. If it is running, it gets 20 seconds
            # to stop, which is enough to unmount a working disk.
            cibadmin --delete-all --force --xpath "//primitive[.//nvpair[@value='/srv/shared']]"
            crm_resource --wait --timeout 240
            disk=$(ls /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-1)
            dumpe2fs -h "$disk" 2> /dev/null | grep -qw mmp || mkfs.ext4 -q -F -O mmp "$disk"
        - on: node1
          run: |
            pcs resource create shared ocf:heartbeat:Filesystem \
                device="$(ls /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-1)" \
                directory=/srv/shared fstype=ext4 \
                op monitor interval=20s timeout=40s OCF_CHECK_LEVEL=10 \
                op start timeout=90s op stop timeout=60s
            crm_resource --wait --timeout 240
        - on: nodes
          run: &write |
            mountpoint --quiet /srv/shared || exit 0
            echo "kept on the shared disk" > /srv/shared/note
            sync --file-system /srv/shared
      crmsh:
        - on: node1
          run: *format
        - on: node1
          run: |
            crm configure primitive shared ocf:heartbeat:Filesystem params \
                device="$(ls /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-1)" \
                directory=/srv/shared fstype=ext4 \
                op monitor interval=20s timeout=40s OCF_CHECK_LEVEL=10 \
                op start timeout=90s op stop timeout=60s
            crm_resource --wait --timeout 240
        - on: nodes
          run: *write
    undo:
      - description: the monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[.//nvpair[@value='/srv/shared']]/operations/op[@name='monitor']"
        redo: configuration
      - description: the file
        on: nodes
        run: |
          [ ! -e /srv/shared/note ] || mv /srv/shared/note /srv/shared/kept
        redo: |
          [ -e /srv/shared/kept ] || exit 0
          mv /srv/shared/kept /srv/shared/note
          # The next drill cuts the power, which would lose a name that is only in memory.
          sync --file-system /srv/shared
drills:
  - id: power-cut
    title: Cut the power to the node that has the mount
    active: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/shared } }
    fault: { power-off: "{{active}}" }
    timeout: 180
    then:
      - mount: { target: /srv/shared, on: one-node, managed: true }
      - command: *note
    after:
      - online: { nodes: all, dc: true }
      - command: *sessions
      - mount: { target: /srv/shared, on: one-node, managed: true }
      - command: *note
takeaways:
  - With shared storage, several nodes can write to one disk at once. An ordinary file system tolerates only one writer.
  - A double mount corrupts the file system silently. You see no error until it is too late.
  - The cluster mounts the file system on one node at a time, as long as it knows the state of the other node.
  - When a node stops responding, only fencing can guarantee that it has stopped writing.
  - MMP refuses a second mount. It is an extra safeguard and does not replace fencing.
  - Data that has not been synced exists only in one node's page cache. Shared storage cannot protect that data if that node dies.
  - Names such as /dev/sda can differ between nodes. Use persistent names from /dev/disk/by-id or /dev/disk/by-path.
manPages: ["iscsiadm(8)", "tgtadm(8)", "targets.conf(5)", "mkfs.ext4(8)", "ext4(5)", "ocf_heartbeat_Filesystem(7)"]
