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
      - command: &target
          description: storage exports /dev/vdb and /srv/throw-away.img over iSCSI, to node1 and node2 only
          on: storage
          run: "{{run check-iscsi-target.sh}} /dev/vdb /srv/throw-away.img"
      - command:
          description: The file /srv/throw-away.img has a size of 64 MiB
          on: storage
          run: |
            bytes=$(stat --format %s /srv/throw-away.img 2> /dev/null) || { echo "The file does not exist."; exit 1; }
            ((bytes == 64 * 1024 * 1024)) ||
                { echo "It has $bytes bytes instead of 67108864. Resize it, and run tgt-admin again."; exit 1; }
            echo "It has 64 MiB."
      - unit: { name: tgt.service, active: true, enabled: true, on: storage }
    hints:
      - The target service is called tgt, and it reads /etc/tgt/conf.d/*.conf. `sudo tgtadm --lld iscsi --op show --mode target` shows what it currently exports.
      - A target needs a name (iqn.2026-11.test.halab:disks), a backing-store line for each LUN, and an initiator-address line for each node that may log in. The second LUN is backed by a file, which you can create with `truncate`.
    undo:
      - description: the restriction to the two nodes
        on: storage
        run: |
          tgtadm --lld iscsi --mode target --op bind --tid 1 --initiator-address ALL
        redo: tgtadm --lld iscsi --mode target --op unbind --tid 1 --initiator-address ALL
      - description: the size of the scratch disk
        on: storage
        run: truncate --size 128M /srv/throw-away.img
        redo: truncate --size 64M /srv/throw-away.img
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
      - If open-iscsi was running before the discovery, log in with `sudo iscsiadm --mode node --login`.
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
      - command:
          description: Each node has mounted the scratch disk, and has unmounted it again
          on: nodes
          run: |
            disk=$(readlink -f /dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-*-lun-2)
            grep -qF "EXT4-fs (${disk##*/}): mounted filesystem" <<< "$(dmesg)" ||
                { echo "This node's kernel log shows no mount of LUN 2 since the last boot."; exit 1; }
            ! grep -q "^$disk " /proc/mounts || { echo "LUN 2 is still mounted."; exit 1; }
            echo "LUN 2 has been mounted and unmounted."
      - mount: { target: /mnt, on: nowhere }
    hints:
      - Mount one ext4 file system on both nodes at once, and write to it from both. Each node assumes that it has the disk to itself.
      - The device is /dev/disk/by-path/*-lun-2. You need mkfs.ext4, mount, ls, cp -r, touch, sync and umount.
      - If the file system is still clean, create it again and keep to the order. node2 must read the directory before node1 writes, and must unmount last.
    undo:
      # These two steps come first, because the last one leaves a file system that cannot be mounted.
      - description: the mount on node2 (its kernel log shows none)
        on: node2
        run: dmesg --clear
        redo: |
          mount -t ext4 -o ro,noload /dev/disk/by-path/*-lun-2 /mnt
          umount /mnt
      - description: the unmount (the disk is mounted on another directory)
        on: node2
        run: |
          mkdir -p /run/halab-scratch
          mount -t ext4 -o ro,noload /dev/disk/by-path/*-lun-2 /run/halab-scratch
        redo: umount /run/halab-scratch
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
      - { use: lun-named-persistently, with: { directory: /srv/shared, lun: 1 } }
      - { use: lun-has-mmp, with: { lun: 1 } }
      - operation: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/shared }, name: start, timeout-at-least: 60 }
      - operation: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/shared }, name: monitor, check-level: 10 }
      - command: *target
      - command: &note
          description: The file /srv/shared/note exists on the shared disk
          on: one-node
          run: |
            cat /srv/shared/note
          matches: \S
      - command:
          description: The note has been flushed to the shared disk
          on: one-node
          run: |
            mountpoint --quiet /srv/shared || { echo "The shared disk is not mounted here."; exit 1; }
            [ -s /srv/shared/note ] || { echo "The note on the shared disk is missing or empty."; exit 1; }
            extents=$(filefrag -v /srv/shared/note) || exit
            # ext4 allocates the blocks of a file only when it writes them out.
            [[ $extents != *delalloc* ]] || { echo "The note is only in memory. Run sync on this node."; exit 1; }
            echo "The note is on the disk."
      - failover: {}
    hints:
      - Run mkfs.ext4 once, on one node only. mmp is an ext4 feature, and mkfs.ext4 has an option that enables features. The resource agent is ocf:heartbeat:Filesystem.
      - "`ls -l /dev/disk/by-path/` shows a link that ends in lun-1 and points to a device such as /dev/sda. That short name can differ between nodes and between boots, so use the full path of the link."
      - The option is `-O mmp`. The resource needs device, directory and fstype=ext4, and `device=$(ls /dev/disk/by-path/*-lun-1)` saves you from typing the long name. Write the file on the node that `sudo crm_mon -1` shows for the resource.
    undo:
      - description: the monitor operation
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[.//nvpair[@value='/srv/shared']]/operations/op[@name='monitor']"
        redo: configuration
      - description: the monitor's read test
        on: node1
        run: cibadmin --delete --xpath "//primitive[@id='shared']//nvpair[@name='OCF_CHECK_LEVEL']"
        redo: configuration
      - description: a start timeout that allows for the MMP test
        on: node1
        run: "{{run set-operation.sh}} Filesystem start timeout 20s"
        redo: configuration
      - description: the note on the shared disk (it is on the other node's local disk)
        on: nodes
        run: |
          if mountpoint --quiet /srv/shared; then
              mv /srv/shared/note /srv/shared/kept
          else
              mkdir -p /srv/shared
              echo "kept on the local disk" > /srv/shared/note
          fi
        redo: |
          if mountpoint --quiet /srv/shared; then
              mv /srv/shared/kept /srv/shared/note
          else
              rm /srv/shared/note
          fi
          sync
      - description: the flush
        on: nodes
        run: |
          mountpoint --quiet /srv/shared || exit 0
          # Periodic writeback could otherwise flush the note before the checks run.
          sysctl --values vm.dirty_writeback_centisecs > /run/halab-kept
          sysctl --quiet --write vm.dirty_writeback_centisecs=0
          # So could background writeback, if this quiet disk has no share of the dirty threshold.
          echo 10 > "/sys/class/bdi/$(mountpoint --fs-devno /srv/shared)/min_ratio"
          # ext4 flushes a file that is overwritten, but not a new one.
          rm /srv/shared/note
          echo "kept on the shared disk" > /srv/shared/note
        redo: |
          mountpoint --quiet /srv/shared || exit 0
          sysctl --quiet --write vm.dirty_writeback_centisecs="$(cat /run/halab-kept)"
          echo 0 > "/sys/class/bdi/$(mountpoint --fs-devno /srv/shared)/min_ratio"
          sync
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
    question:
      text: The dead node never released the disk. What does the other node do?
      choices:
        - It cannot mount the disk until the dead node is back
        - It mounts the disk, and your note is there
        - It mounts the disk, but your note is gone
      answer: It mounts the disk, and your note is there
    active: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/shared } }
    fault: { power-off: "{{active}}" }
    timeout: 180
    then:
      - mount: { target: /srv/shared, on: one-node, managed: true }
      - command: *note
        proves: data-kept
    after:
      - online: { nodes: all, dc: true }
      - command: *sessions
      - mount: { target: /srv/shared, on: one-node, managed: true }
      - command: *note
coldStart:
  start: [{ on: nodes, run: systemctl start corosync pacemaker }]
  tasks: [login, once]
  active: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/shared } }
  client: { command: timeout 5 cat /srv/shared/note, from: active }
challenge:
  title: Put the scratch disk to work
  timeout: 150
  setup:
    - on: node1
      run: crm_resource --cleanup && crm_resource --wait --timeout 240
  checks:
    - resource: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/logs }, started: once, monitor: true }
    - mount: { target: /srv/logs, type: ext4, options: [rw, noexec], on: one-node, managed: true }
    - { use: lun-named-persistently, with: { directory: /srv/logs, lun: 2 } }
    - { use: lun-has-mmp, with: { lun: 2 } }
    - operation: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/logs }, name: monitor, check-level: 20 }
    - operation: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/logs }, name: start, timeout-at-least: 60 }
    - colocated:
        resource: &logs { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/logs } }
        with: &shared { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/shared } }
    - ordered: { first: *shared, then: *logs }
    - command: *note
    - failover: {}
  hints:
    - The old file system on LUN 2 is corrupt, so create a new one. Take care not to format LUN 1.
    - mount(8) has an option that forbids running programs. ocf_heartbeat_Filesystem(7) describes the monitor levels.
    - Use `options=noexec` and `OCF_CHECK_LEVEL=20`, and allow for the MMP wait in the start timeout. A group keeps the two mounts together and in order.
  undo:
    - description: the monitor's write test
      on: node1
      run: cibadmin --delete --xpath "//primitive[@id='logs']//nvpair[@name='OCF_CHECK_LEVEL']"
      redo: configuration
    - description: the mount option noexec
      on: nodes
      run: if mountpoint --quiet /srv/logs; then mount -o remount,exec /srv/logs; fi
      redo: if mountpoint --quiet /srv/logs; then mount -o remount,noexec /srv/logs; fi
takeaways:
  - An ordinary file system tolerates only one writer. A double mount corrupts it silently.
  - When a node stops responding, only fencing can guarantee that it has stopped writing. MMP is an extra safeguard.
  - Shared storage cannot protect data that has not been flushed to it.
  - Names such as /dev/sda can differ between nodes, so use persistent device names.
manPages: ["iscsiadm(8)", "tgtadm(8)", "targets.conf(5)", "mkfs.ext4(8)", "ext4(5)", "ocf_heartbeat_Filesystem(7)"]
