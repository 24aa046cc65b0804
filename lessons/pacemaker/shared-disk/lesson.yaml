# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: shared-disk
title: One disk that both machines see
minutes: 40
machines: 3
storageRole: the server of the shared disk
requires: [virtual-ip]
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - property: { name: stonith-enabled, is: false }
tasks:
  - id: offer
    title: Let storage offer two disks
    timeout: 30
    checks:
      - command:
          description: storage offers /dev/vdb and /srv/throw-away.img over iSCSI, to node1 and node2 alone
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
      - The service is called tgt, and reads /etc/tgt/conf.d/*.conf. `sudo tgtadm --lld iscsi --op show --mode target` shows what it offers now.
      - A target has a name (iqn.2026-11.test.halab:disks), a backing-store for each disk, and an initiator-address for each who may log in. The second disk is a file; `truncate` makes one.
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
      - description: the limit to the two nodes
        on: storage
        run: |
          tgtadm --lld iscsi --mode target --op bind --tid 1 --initiator-address ALL
        redo: tgtadm --lld iscsi --mode target --op unbind --tid 1 --initiator-address ALL
      - description: the start at boot
        on: storage
        run: |
          systemctl disable --quiet --no-reload tgt
        redo: systemctl enable --quiet --no-reload tgt

  - id: login
    title: Log in on both nodes
    timeout: 60
    checks:
      - command: &sessions
          description: both nodes see the two disks of storage
          on: nodes
          run: |
            for lun in 1 2; do
                disk=$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-$lun)
                [ -b "$disk" ] && echo "LUN $lun: $(lsblk --noheadings --nodeps --output SIZE "$disk" | xargs)" || echo "LUN $lun is not here."
            done
          matches: "^LUN 1: \\S+\\nLUN 2: 64M$"
      - command:
          description: both nodes log in again by themselves when they boot
          on: nodes
          run: |
            iscsiadm --mode node --op show 2>&1 | grep -e node.startup -e 'No records'
          matches: "^node.startup = automatic$"
      - unit: { name: open-iscsi.service, enabled: true, on: nodes }
    hints:
      - First ask storage what it has (discovery), then log in. Both are iscsiadm.
      - "What is asked for once is kept under /etc/iscsi, together with how to start: node.startup. Debian's answer is manual. And the unit that logs in at boot is open-iscsi."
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

        If the last one says that a session exists, the service was faster than you.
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
      - description: the session of node2
        on: node2
        run: |
          iscsiadm --mode node --logout
        redo: iscsiadm --mode node --login
      - description: the start at boot
        on: node1
        run: |
          iscsiadm --mode node --op update --name node.startup --value manual
        redo: iscsiadm --mode node --op update --name node.startup --value automatic

  - id: twice
    title: Ruin a disk
    timeout: 30
    checks:
      - command:
          description: the file system on the throw-away disk is damaged
          on: nodes
          run: |
            disk=$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-2)
            timeout 3 e2fsck -fn "$disk" > /run/halab-fsck 2>&1
            case $? in
                0) echo "It is clean." ;;
                4|12) echo "It has errors." ;;
                *) grep -e 'bad magic' -ie 'no such' /run/halab-fsck | head -n 1 ;;
            esac
          matches: ^It has errors
      - mount: { target: /mnt, on: nowhere }
    hints:
      - ext4, mounted on both at once, and written to on both. Each believes that it is alone.
      - A few files from one side are not much. Copy a directory on one node, and a different one on the other, and unmount both. What the last one writes at its unmount it writes over the work of the first.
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

        The order matters: node2 must have looked at the disk before node1 writes.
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
      - description: the damage (it is repaired)
        on: node1
        run: |
          e2fsck -fy "$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-2)" > /dev/null || true
        redo: |
          # Remove the root directory, as a simple form of file system damage.
          debugfs -w -R "clri <2>" "$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-2)" 2> /dev/null

  - id: once
    title: Let the cluster mount the real disk, once
    timeout: 120
    checks:
      - resource: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/shared }, started: once, on: one-node, monitor: true }
      - mount: { target: /srv/shared, on: one-node, managed: true }
      - command:
          description: the resource names the disk of storage by a name that is the same on both nodes
          on: nodes
          run: |
            device=$(cibadmin --query --xpath "//primitive[.//nvpair[@value='/srv/shared']]//nvpair[@name='device']" 2> /dev/null | sed -n 's/.* value="\([^"]*\)".*/\1/p')
            here=$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-1)
            echo "${device:-No device is named.}"
            [ "$(readlink -f "${device:-/nowhere}")" = "$here" ]
          matches: ^/dev/disk/by-
      - command:
          description: the file system guards itself against a second mount (mmp)
          on: nodes
          run: |
            dumpe2fs -h "$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-1)" 2>&1 | grep -e 'features' -e 'magic' | grep -ow -e mmp -e 'Bad magic.*' || echo "It has no mmp."
          matches: ^mmp
      - command: &note
          description: there is a file on it, /srv/shared/note
          on: one-node
          run: |
            cat /srv/shared/note
          matches: \S
    hints:
      - mkfs.ext4 on one node only; once. mmp is a feature of ext4, and mkfs has an option for features. The agent you know from the lesson on the NFS mount.
      - "The device: `ls -l /dev/disk/by-path/` shows a name with lun-1 at its end, and /dev/sda behind it. Which letter it is may differ from node to node, and from boot to boot. Take the long name."
      - |
        Make the file system once, on one node:

        ```
        node1$ sudo mkfs.ext4 -O mmp /dev/disk/by-path/*-lun-1
        ```

        The cluster wants the whole name of the disk. With pcs:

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

        Wait until it is started:

        ```
        node1$ sudo crm_resource --wait
        ```

        Last, on the node that has mounted it:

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
    title: Pull the plug on the node that has the disk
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
  - A shared disk is one disk that several machines can write to at once, and an ordinary file system can bear only one.
  - A file system mounted twice is destroyed in silence; no error shows until it is too late.
  - The cluster mounts it on one node at a time, as long as it knows what the other node does.
  - What it cannot know it must make sure of; that is fencing, and nothing else is.
  - MMP refuses a second mount; it is a belt, not a brake.
  - What was written and not synced is in the memory of one node, and no shared disk saves it when that node dies.
  - Device letters differ from node to node. Use names that say which disk it is, or on which way it was found.
manPages: ["iscsiadm(8)", "tgtadm(8)", "targets.conf(5)", "mkfs.ext4(8)", "ext4(5)", "ocf_heartbeat_Filesystem(7)"]
