# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: storage-server
title: A storage server with RAID, LVM and iSCSI
minutes: 50
memory: 768
requires: [three-nodes]
entry:
  - online: { nodes: all, dc: true }
tasks:
  - id: array
    title: Create a monitored RAID 1 array with a hot spare
    syllabus: [lpic/raid, lpic/raid-monitoring]
    timeout: 90
    checks:
      - command: &mirror
          description: /dev/md/san mirrors two disks and has a third as a hot spare
          on: storage
          run: "{{run describe-array.sh}}"
          matches: raid1 array has 2 disks in sync, 0 missing and 1 spare
      - command:
          description: mdadm.conf lists the array by its UUID, and gives it no other name
          on: storage
          run: "{{run check-array-listed.sh}}"
      - command:
          description: mdadm.conf names a program that receives the array's events
          on: storage
          run: "{{run check-raid-program.sh}}"
      - command:
          description: That program writes the events to /var/log/raid-events
          on: storage
          run: "{{run check-raid-event-log.sh}}"
      - unit: { name: mdmonitor, active: true, on: storage }
    hints:
      - mdadm creates, describes and monitors arrays. /proc/mdstat shows their state.
      - Give `mdadm --create` two RAID devices and one spare device. /etc/mdadm/mdadm.conf needs a PROGRAM line and the output of `mdadm --detail --scan`.
    undo:
      - description: the hot spare
        on: storage
        run: mdadm /dev/md/san --remove /dev/vdd
        redo: mdadm /dev/md/san --add /dev/vdd
      - description: the ARRAY line
        on: storage
        run: sed -i 's/^ARRAY/#&/' /etc/mdadm/mdadm.conf
        redo: sed -i 's/^#ARRAY/ARRAY/' /etc/mdadm/mdadm.conf
      - description: the array's name in the ARRAY line
        on: storage
        run: sed -i 's|/dev/md/san|/dev/md127|' /etc/mdadm/mdadm.conf
        redo: sed -i 's|/dev/md127|/dev/md/san|' /etc/mdadm/mdadm.conf
      - description: the name of the log (the program writes to another file)
        on: storage
        run: sed -i s/raid-events/raid-alerts/ /usr/local/sbin/raid-event
        redo: sed -i s/raid-alerts/raid-events/ /usr/local/sbin/raid-event

  - id: replace
    title: Replace a failed disk
    syllabus: [lpic/raid-devices, lpic/raid-recovery, lpic/raid-monitoring]
    timeout: 90
    exercise: true
    checks:
      - command:
          description: A disk has failed, and the kernel has rebuilt the mirror
          on: storage
          run: |
            journalctl --quiet --output=cat _TRANSPORT=kernel --grep='Disk failure on|recovery? done' ||
                echo "The kernel log shows no disk failure."
          matches: 'Disk failure on[\s\S]*recovery? done'
      - command:
          description: The monitor has reported the failure in /var/log/raid-events
          on: storage
          run: grep -sw Fail /var/log/raid-events || { echo "No Fail event is recorded there."; exit 1; }
      - command: *mirror
    hints:
      - Fail an active disk, not the spare. The rebuild starts by itself, but the array then has no spare.
      - Use `mdadm /dev/md/san` with --fail, --remove and --add. Wait for the Fail event before you remove the disk. If none arrives, restart mdmonitor so that it reads the PROGRAM line, and fail a disk again.
    undo:
      - description: the monitor's report
        on: storage
        run: mv /var/log/raid-events /run/halab-raid-events
        redo: mv /run/halab-raid-events /var/log/raid-events

  - id: volumes
    title: Grow the array and divide it into logical volumes
    syllabus: [lpic/lvm]
    timeout: 60
    checks:
      - command: *mirror
      - command:
          description: The array has at least 1000 MiB and a write-intent bitmap
          on: storage
          run: |
            array=$(readlink -e /dev/md/san) || { echo "/dev/md/san does not exist."; exit 1; }
            cd "/sys/block/${array##*/}" || exit 1
            echo "The array has $(($(< size) / 2048)) MiB, and its consistency policy is $(< md/consistency_policy)."
          matches: '\d{4,} MiB, .* is bitmap'
      - command:
          description: The volumes sbd (8 MiB), data (700 MiB) and reserved (16 MiB) are on the array
          on: storage
          run: "{{run check-san-volumes.sh}}"
    hints:
      - The array uses only 32 MiB of each disk so far. Grow it before you give it to LVM, or run pvresize afterwards.
      - Run `mdadm --grow` once with --size=max and once with --bitmap=internal. Then run vgcreate, and lvcreate for each volume.
    undo:
      - description: the volume sbd (it is inactive)
        on: storage
        run: lvchange --activate n san/sbd
        redo: lvchange --activate y san/sbd

  - id: snapshot
    title: Take a snapshot of a thin volume, and then extend the volume
    syllabus: [lpic/lvm-resize, lpic/lvm-snapshots, lpic/lvm-thin]
    timeout: 60
    checks:
      - command:
          description: The thin volume san/archive has at least 64 MiB, and a snapshot from when it was smaller
          on: storage
          run: "{{run check-thin-snapshot.sh}}"
    hints:
      - A thin volume needs a thin pool. A snapshot keeps the size that its origin had at the time, so the order of the steps matters.
      - Run lvcreate with --thin and --virtualsize, then lvcreate with --snapshot and no size, and finally lvextend.
    undo:
      - description: the extension
        on: storage
        run: lvreduce --yes --fs ignore --size 8M san/archive
        redo: lvextend --size 64M san/archive

  - id: target
    title: Export the volumes on both networks
    syllabus: [lpic/san, lpic/iscsi]
    timeout: 60
    checks:
      - command:
          description: Each network has a portal group that exports the three LUNs, to the nodes only
          on: storage
          run: "{{run check-target.sh}}"
      - command:
          description: The target's portals and LUN mappings are saved
          on: storage
          run: "{{run check-target-saved.sh}}"
      - unit: { name: rtslib-fb-targetctl, enabled: true, on: storage }
      - command:
          description: At boot, the target waits for the device units of its volumes
          on: storage
          run: "{{run check-target-order.sh}}"
      - fencing: { proven: false }
      - use: pacemaker/quorum-enforced
    hints:
      - "`sudo targetcli ls` shows what exists. You need three block backstores, one target and two portal groups."
      - Each portal group needs one portal, the LUNs in the order sbd, data, reserved, and the three initiator names. Delete a portal on 0.0.0.0 first, because it occupies the port. `sudo targetcli clearconfig confirm=true` lets you start again.
    undo:
      - description: the restriction to the three nodes
        on: storage
        run: echo 1 > /sys/kernel/config/target/iscsi/iqn.2026-11.test.halab:san/tpgt_2/attrib/generate_node_acls
        redo: echo 0 > /sys/kernel/config/target/iscsi/iqn.2026-11.test.halab:san/tpgt_2/attrib/generate_node_acls
      - description: node3 in the saved configuration
        on: storage
        run: sed -i s/halab:node3/halab:node4/ /etc/rtslib-fb-target/saveconfig.json
        redo: sed -i s/halab:node4/halab:node3/ /etc/rtslib-fb-target/saveconfig.json
      - description: fencing and the quorum policy
        on: node1
        run: "{{run disable-fencing-and-quorum.sh}}"
        redo: configuration
coldStart:
  tasks: [array, volumes, target]
  client:
    command: timeout 5 bash -c ':> /dev/tcp/{{storage_ip}}/3260 && :> /dev/tcp/{{storage_backup_ip}}/3260'
    from: nodes
takeaways:
  - RAID hides a disk failure from applications, and from you. Monitor the array.
  - A hot spare starts the rebuild at once. You still have to replace the failed disk.
  - A thin pool can promise more space than it has. A snapshot shares the disks of its origin, so it is not a backup.
  - The array, the volumes and the target must start in that order. Only a reboot proves that they do.
manPages: ["mdadm(8)", "mdadm.conf(5)", "md(4)", "lvm(8)", "lvmthin(7)", "targetcli(8)"]
