# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: gfs2
title: GFS2 on all nodes
minutes: 50
memory: 768
requires: [multipath]
entry:
  - online: &online { nodes: all, dc: true }
  - fencing: { proven: false }
  - { use: map-exists, with: { name: data } }
start:
  description: Giving the lvmlockd agent more time to stop its daemon
  steps:
    - on: nodes
      # The agent counts half seconds. With SCTP, releasing the last lockspace can take 20 seconds.
      run: sed -i 's/^TIMEOUT_COUNT=.*/TIMEOUT_COUNT=120/' /usr/lib/ocf/resource.d/heartbeat/lvmlockd && sync
tasks:
  - id: prepare
    title: Prepare fencing and quorum for DLM
    timeout: 60
    checks:
      - use: dlm-stonith-works
      - property: { name: no-quorum-policy, is: freeze }
    hints:
      - Any node may have to run dlm_stonith, so every node needs the library under its old name.
      - Create libstonithd.so.26 as a symbolic link to libstonithd.so.56, in the same directory. no-quorum-policy is a cluster property.
    undo:
      - &remove-link
        description: the link on node2
        on: node2
        run: mv /usr/lib/*/libstonithd.so.26 /run/
        redo: mv /run/libstonithd.so.26 "$(dirname /usr/lib/*/libstonithd.so.56)"

  - id: locking
    title: Run DLM and lvmlockd on every node
    syllabus: [cfs/active-active, lpic/dlm, lpic/dlm-pacemaker]
    timeout: 180
    checks:
      - resource: { agent: "ocf:pacemaker:controld", started: on every node }
      - resource: { agent: "ocf:heartbeat:lvmlockd", started: on every node }
      - ordered:
          first: &dlm { agent: "ocf:pacemaker:controld" }
          then: &lvmlockd { agent: "ocf:heartbeat:lvmlockd" }
      - colocated: { resource: *lvmlockd, with: *dlm }
      - operation: { agent: "ocf:pacemaker:controld", name: monitor, on-fail: fence }
      - operation: { agent: "ocf:heartbeat:lvmlockd", name: monitor, on-fail: fence }
      - unit: { name: dlm, enabled: false, on: nodes }
      - unit: { name: lvmlockd, enabled: false, on: nodes }
      - command: &dlm-settings
          description: DLM uses SCTP and waits for fencing, also after a restart
          on: nodes
          run: "{{run check-dlm-settings.sh}}"
    hints:
      - The agents are ocf:pacemaker:controld and ocf:heartbeat:lvmlockd. Neither needs a parameter. Both monitors need on-fail=fence.
      - Write protocol=sctp to /etc/dlm/dlm.conf on every node first. If the clone is already running, restart it with `sudo crm_resource --restart --resource locking-clone`.
    undo:
      - &remove-dlm-conf
        description: dlm.conf on node3
        on: node3
        run: mv /etc/dlm/dlm.conf /run/halab-dlm.conf
        redo: mv /run/halab-dlm.conf /etc/dlm/dlm.conf
      - description: fencing after a failed monitor of dlm_controld
        on: node1
        run: "{{run pacemaker/set-operation.sh}} controld monitor on-fail restart"
        redo: configuration
      - description: fencing after a failed monitor of lvmlockd
        on: node1
        run: "{{run pacemaker/set-operation.sh}} lvmlockd monitor on-fail restart"
        redo: configuration

  - id: volume
    title: Activate a shared logical volume on every node
    syllabus: [ex436/shared-vg, ex436/shared-lv, lpic/shared-lvm]
    timeout: 90
    checks:
      - command:
          description: shared/files is on /dev/mapper/data, and every node has activated it with a shared lock
          on: nodes
          run: "{{run check-shared-volume.sh}} shared/files data"
      - command:
          description: The volume has 256 MiB, until a later task grows it
          on: node2
          run: |
            size=$({{run describe-volume-size.sh}} shared/files)
            echo "$size"
            # The cold-start trial repeats this check on the grown and mounted volume.
            [[ $size == *" 256 MiB." ]] ||
                { [[ $size == *" 512 MiB." ]] && grep -q '^/dev/mapper/shared-files ' /proc/mounts; }
    hints:
      - Create the volume group and the volume once. Joining the lockspace and activating the volume are separate steps on each node.
      - vgcreate needs `--shared`, and the other nodes need `vgchange --lockstart`. If another node reports that the volume is locked, the first node holds an exclusive lock. Run `sudo lvchange --activate sy shared/files` there first.
    undo:
      - description: the shared lock on node3 (the volume is active without it)
        on: node3
        run: |
          lvchange --activate n shared/files
          lvchange --activate sy --lockopt skiplv shared/files
        redo: lvchange --activate sy shared/files
      - description: the size of 256 MiB (the volume has 512 MiB on node2)
        on: node2
        run: |
          dmsetup table shared-files | awk '{ $2 = 1048576; print }' | dmsetup load shared-files
          dmsetup resume --nolockfs shared-files
        redo: |
          dmsetup table shared-files | awk '{ $2 = 524288; print }' | dmsetup load shared-files
          dmsetup resume --nolockfs shared-files

  - id: mount
    title: Let the cluster mount GFS2 on every node
    syllabus: [cfs/active-active, ex436/shared-lv, ex436/gfs2, lpic/dlm-pacemaker, lpic/cluster-fs, lpic/cluster-fs-dlm, lpic/gfs2]
    timeout: 240
    checks:
      - resource:
          agent: "ocf:heartbeat:LVM-activate"
          with: { vgname: shared, vg_access_mode: lvmlockd, activation_mode: shared }
          started: on every node
          meta: { interleave: true }
      - resource:
          agent: "ocf:heartbeat:Filesystem"
          with: { directory: /srv/shared, fstype: gfs2 }
          started: on every node
          meta: { interleave: true }
      - mount: &mounted { target: /srv/shared, source: /dev/mapper/shared-files, type: gfs2, on: nodes, managed: true }
      - ordered:
          first: *lvmlockd
          then: &volume { agent: "ocf:heartbeat:LVM-activate", with: { vgname: shared } }
      - ordered:
          first: *volume
          then: &filesystem { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/shared } }
      - colocated: { resource: *volume, with: *lvmlockd }
      - colocated: { resource: *filesystem, with: *volume }
      - operation:
          agent: "ocf:heartbeat:Filesystem"
          with: { directory: /srv/shared }
          name: monitor
          check-level: 20
          timeout-at-least: 180
          on-fail: fence
      - command:
          description: Every node locks the file system through DLM, and none mounts it from /etc/fstab
          on: nodes
          run: |
            ! findmnt --fstab --noheadings --options nonoauto --mountpoint /srv/shared || { echo "/etc/fstab has this entry."; exit 1; }
            {{run check-gfs2-locking.sh}} /srv/shared
      - command:
          description: The file system fills the volume, and has at least three journals of 16 MiB
          on: node1
          run: &layout "{{run describe-gfs2-layout.sh}} /srv/shared"
          matches: 'Size: (25\d|5[01]\d) MiB\. Journals in MiB:( 16){3}\b'
      - failover: {}
    hints:
      - Run mkfs.gfs2 once. The first part of the lock table must be the cluster's name, production. If a mount fails, `sudo dmesg` says why.
      - Clone a group of LVM-activate and Filesystem with interleave=true. LVM-activate needs vg_access_mode=lvmlockd and activation_mode=shared, and the Filesystem monitor needs OCF_CHECK_LEVEL=20, timeout=180s and on-fail=fence. Order the clone after the lock managers, and colocate it with them.
    undo:
      - description: the colocation with the lock managers
        on: node1
        run: cibadmin --delete --xpath "//rsc_colocation[@rsc='shared-clone']"
        redo: configuration
      - &remove-check-level
        description: the monitor's check level
        on: node1
        run: cibadmin --delete --xpath "//op//nvpair[@name='OCF_CHECK_LEVEL']"
        redo: configuration
      - description: the monitor's long timeout
        on: node1
        run: "{{run pacemaker/set-operation.sh}} Filesystem monitor timeout 120s"
        redo: configuration
      - description: fencing after a failed monitor of the mount
        on: node1
        run: "{{run pacemaker/set-operation.sh}} Filesystem monitor on-fail restart"
        redo: configuration
      - description: interleaving
        on: node1
        run: crm_resource --resource shared-clone --meta --set-parameter interleave --parameter-value false
        redo: configuration

  - id: grow
    title: Grow the file system and add a journal
    syllabus: [ex436/gfs2, lpic/gfs2]
    timeout: 90
    checks:
      - command:
          description: The volume has 512 MiB on every node
          on: nodes
          run: "{{run describe-volume-size.sh}} shared/files"
          matches: has 512 MiB
      - command:
          description: The file system has grown, and has an additional journal of 32 MiB
          on: node1
          run: *layout
          # gfs2_grow adds only whole resource groups.
          matches: 'Size: [45]\d\d MiB\. Journals in MiB:( \d+){3,} 32\b'
      - mount: *mounted
      - fencing: { proven: false }
      - property: { name: no-quorum-policy, is: freeze }
      - use: dlm-stonith-works
      - command: *dlm-settings
      - operation:
          agent: "ocf:heartbeat:Filesystem"
          with: { directory: /srv/shared }
          name: monitor
          check-level: 20
    hints:
      - Work from the bottom up. Compare `lsblk /dev/shared/files` on the three nodes before you touch the file system.
      - Run lvextend on one node and `lvchange --refresh` on the others. gfs2_grow and gfs2_jadd take the mount point, and run on one node.
    undo:
      - description: the refresh on node3
        on: node3
        run: |
          dmsetup table shared-files | awk '{ $2 = 524288; print }' | dmsetup load shared-files
          dmsetup resume --nolockfs shared-files
        redo: lvchange --refresh shared/files
      - *remove-link
      - *remove-dlm-conf
      - *remove-check-level
      - description: fencing and the quorum policy
        on: node1
        run: "{{run disable-fencing-and-quorum.sh}}"
        redo: configuration
drills:
  - id: slow-fencing
    title: A GFS2 node loses power, and fencing takes 30 seconds longer
    question:
      text: node1 and its disk stay healthy. Can it keep creating files?
      choices:
        - Yes, because it still has quorum
        - No, not until you mount GFS2 again
        - No, but it later continues by itself
      answer: No, but it later continues by itself
    fault:
      on: node3
      description: The fence device gets a delay of 30 seconds, and node3 loses power
      run: "{{run crash-with-slow-fencing.sh}}"
    outage:
      # A new file needs a new lock. A write under a cached lock might not wait.
      command: echo > /srv/shared/drill-$EPOCHREALTIME
      from: node1
      minSeconds: 30
      maxSeconds: 180
    timeout: 240
    then:
      - mount: { target: /srv/shared, type: gfs2, on: [node1, node2] }
      - command:
          description: DLM has learned that node3 was fenced
          on: node1
          run: |
            # Field 7 is the time at which the node left, and field 11 the time of its fencing.
            dlm_tool status | awk '$1 == "node" && $2 == 3 { fenced = $11 > 0 && $11 >= $7 }
                END { print "DLM has " (fenced ? "a" : "no") " record of the fencing."; exit !fenced }'
    repair:
      - on: node1
        run: cibadmin --delete-all --force --xpath "//instance_attributes[starts-with(@id, 'drill-delay-')]"
      - { on: node1, run: rm -f /srv/shared/drill-* }
    after:
      - online: *online
      - mount: *mounted
coldStart:
  tasks: [volume, grow]
  client:
    command: mountpoint /srv/shared && timeout 20 dd if=/etc/hostname of=/srv/shared/cold-start conv=fsync
    from: nodes
takeaways:
  - GFS2 lets all nodes mount one disk, because DLM coordinates their caches and writes.
  - After a node fails, I/O that needs a new lock waits on every node until the failed node is fenced.
  - Each node starts DLM, lvmlockd, the logical volume and the file system, in that order.
  - Every node that mounts GFS2 needs its own journal.
  - Refresh an extended volume on all nodes before you grow the file system.
manPages: ["gfs2(5)", "mkfs.gfs2(8)", "gfs2_grow(8)", "gfs2_jadd(8)", "dlm_controld(8)", "dlm_tool(8)", "lvmlockd(8)", "ocf_heartbeat_LVM-activate(7)"]
