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
  - command:
      description: Every node has the multipath device /dev/mapper/data
      on: nodes
      run: ls /dev/mapper/data
tasks:
  - id: prepare
    title: Prepare fencing and quorum for DLM
    timeout: 60
    checks:
      - command:
          description: dlm_stonith can load Pacemaker's fencing library
          on: nodes
          run: |
            name=$(grep -aom 1 'libstonithd\.so\.[0-9]*' /usr/sbin/dlm_stonith)
            # With this variable, the dynamic linker lists the libraries and runs nothing.
            loaded=$(LD_TRACE_LOADED_OBJECTS=1 LD_PRELOAD=$name /usr/sbin/dlm_stonith 2>&1)
            [[ $loaded =~ "$name => "(/[^ ]+) ]] || { echo "The dynamic linker cannot load $name."; exit 1; }
            grep -q stonith_api_kick "${BASH_REMATCH[1]}" || { echo "$name is not the fencing library."; exit 1; }
            echo "The dynamic linker finds $name."
      - property: { name: no-quorum-policy, is: freeze }
    hints:
      - Any node may have to run dlm_stonith, so every node needs the library under its old name.
      - Create libstonithd.so.26 as a symbolic link to libstonithd.so.56, in the same directory. no-quorum-policy is a cluster property.
      - |
        On all three nodes:

        ```text on=nodes
        $ LIB=$(ls /usr/lib/*/libstonithd.so.56) &&
            sudo ln -sf $LIB ${LIB%.56}.26
        ```

        Then, with pcs:

        ```
        node1$ sudo pcs property set no-quorum-policy=freeze
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure property no-quorum-policy=freeze
        ```
    solution:
      pcs:
        - &link-library
          on: nodes
          run: |
            library=$(ls /usr/lib/*/libstonithd.so.56)
            ln -sf "$library" "${library%.56}.26"
        - { on: node1, run: pcs property set no-quorum-policy=freeze }
      crmsh:
        - *link-library
        - { on: node1, run: crm configure property no-quorum-policy=freeze }
    undo:
      - description: the link on node2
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
      - unit: { name: dlm, enabled: false, on: nodes }
      - unit: { name: lvmlockd, enabled: false, on: nodes }
      - command:
          description: DLM uses SCTP and waits for fencing, also after a restart
          on: nodes
          run: |
            fail() { echo "$1"; exit 1; }
            running=$(dlm_tool dump_config 2>&1)
            [[ $running == *enable_fencing=* ]] || fail "dlm_controld does not respond."
            [[ $running == *enable_fencing=1* ]] || fail "dlm_controld runs with fencing disabled."
            ! grep -qsE '^enable_fencing\s*=\s*0' /etc/dlm/dlm.conf || fail "dlm.conf disables fencing."
            [ "$(< /sys/kernel/config/dlm/cluster/protocol)" = 1 ] ||
                fail "DLM uses TCP. dlm_controld selects the protocol only when it starts."
            [[ $running =~ protocol=[[:alnum:]]+\ \(cli ]] || grep -qsiE '^protocol\s*=\s*(sctp|1)\b' /etc/dlm/dlm.conf ||
                fail "Neither dlm.conf nor the daemon's arguments select SCTP."
            echo "DLM uses SCTP, and its fencing is enabled."
    hints:
      - The agents are ocf:pacemaker:controld and ocf:heartbeat:lvmlockd. Neither needs a parameter.
      - Write protocol=sctp to /etc/dlm/dlm.conf on every node first. If the clone is already running, restart it with `sudo crm_resource --restart --resource locking-clone`.
      - |
        On all three nodes:

        ```text on=nodes
        $ sudo mkdir -p /etc/dlm
        $ echo protocol=sctp | sudo tee /etc/dlm/dlm.conf
        $ sudo sed -i 's/# use_lvmlockd = 0/use_lvmlockd = 1/' /etc/lvm/lvm.conf
        ```

        With pcs, collect the changes in a file, so that nothing starts too early:

        ```
        node1$ sudo pcs cluster cib locking.xml
        node1$ sudo pcs -f locking.xml resource create --future dlm \
            ocf:pacemaker:controld \
            op monitor interval=60s timeout=120s on-fail=fence group locking
        node1$ sudo pcs -f locking.xml resource create --future lvmlockd \
            ocf:heartbeat:lvmlockd \
            op monitor interval=60s timeout=120s on-fail=fence group locking
        node1$ sudo pcs -f locking.xml resource clone locking meta interleave=true
        node1$ sudo pcs cluster cib-push locking.xml --config
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure
        crm(live/node1)configure# primitive dlm ocf:pacemaker:controld \
            op monitor interval=60s timeout=120s on-fail=fence
        crm(live/node1)configure# primitive lvmlockd ocf:heartbeat:lvmlockd \
            op monitor interval=60s timeout=120s on-fail=fence
        crm(live/node1)configure# group locking dlm lvmlockd
        crm(live/node1)configure# clone locking-clone locking meta interleave=true
        crm(live/node1)configure# commit
        crm(live/node1)configure# quit
        ```
    solution:
      pcs:
        - &configure-daemons
          on: nodes
          run: |
            mkdir -p /etc/dlm
            echo protocol=sctp > /etc/dlm/dlm.conf
            sed -i 's/# use_lvmlockd = 0/use_lvmlockd = 1/' /etc/lvm/lvm.conf
            systemctl disable --quiet --no-reload --now lvmlockd dlm
        - &remove-locking
          on: node1
          run: |
            earlier="//resources/*[descendant-or-self::primitive[@type='controld' or @type='lvmlockd']]"
            # Remove any earlier attempt. Stop it first, because orphans stop in no particular order.
            if ids=$(cibadmin --query | xmllint --xpath "($earlier)/@id" - 2> /dev/null); then
                for id in $(cut -d '"' -f 2 <<< "$ids"); do
                    crm_resource --resource "$id" --meta --set-parameter target-role --parameter-value Stopped
                done
                crm_resource --wait --timeout 240
                cibadmin --delete-all --force --xpath "//constraints/*[.//@* = ($earlier)//@id] | $earlier"
                crm_resource --cleanup
            fi
        - on: node1
          run: |
            cd /run
            pcs cluster cib locking.xml
            pcs -f locking.xml resource create --future dlm \
                ocf:pacemaker:controld \
                op monitor interval=60s timeout=120s on-fail=fence group locking
            pcs -f locking.xml resource create --future lvmlockd \
                ocf:heartbeat:lvmlockd \
                op monitor interval=60s timeout=120s on-fail=fence group locking
            pcs -f locking.xml resource clone locking meta interleave=true
            pcs cluster cib-push locking.xml --config
            crm_resource --wait --timeout 240
      crmsh:
        - *configure-daemons
        - *remove-locking
        - on: node1
          run: |
            crm configure <<END
            primitive dlm ocf:pacemaker:controld \
                op monitor interval=60s timeout=120s on-fail=fence
            primitive lvmlockd ocf:heartbeat:lvmlockd \
                op monitor interval=60s timeout=120s on-fail=fence
            group locking dlm lvmlockd
            clone locking-clone locking meta interleave=true
            commit
            END
            crm_resource --wait --timeout 240
    undo:
      - description: dlm.conf on node3
        on: node3
        run: mv /etc/dlm/dlm.conf /run/halab-dlm.conf
        redo: mv /run/halab-dlm.conf /etc/dlm/dlm.conf

  - id: volume
    title: Activate a shared logical volume on every node
    syllabus: [ex436/shared-vg, ex436/shared-lv, lpic/shared-lvm]
    timeout: 90
    checks:
      - command:
          description: shared/files is on /dev/mapper/data, and every node has activated it with a shared lock
          on: nodes
          run: |
            volume=shared/files disk=data
            fail() { echo "$1"; exit 1; }
            [ -b /dev/$volume ] || fail "$volume is not active."
            lsblk --inverse --raw --output NAME /dev/$volume | grep -qx $disk || fail "$volume is not on /dev/mapper/$disk."
            [ -d /sys/kernel/dlm/lvm_${volume%/*} ] || fail "This node is in no lockspace for the volume group."
            device=$(readlink -f /dev/$volume)
            uuid=$(< /sys/block/${device##*/}/dm/uuid)
            locks=$(lvmlockctl --info 2>&1)
            [[ ${locks//-/} == *"LK LV sh ${uuid: -32}"* ]] || fail "lvmlockd holds no shared lock for $volume."
            echo "$volume is active with a shared lock."
      - command:
          description: The volume has 256 MiB, or 512 MiB after you have grown it
          on: node2
          run: lsblk --noheadings --nodeps --output SIZE /dev/shared/files
          matches: '\b(256|512)M'
    hints:
      - Create the volume group and the volume once. Joining the lockspace and activating the volume are separate steps on each node.
      - vgcreate needs `--shared`. If another node reports that the volume is locked, the first node holds an exclusive lock. Run `sudo lvchange --activate sy shared/files` there first.
      - |
        On one node:

        ```
        node1$ sudo vgcreate --shared shared /dev/mapper/data
        node1$ sudo lvcreate --activate sy --size 256M --name files shared
        ```

        Then on all three nodes:

        ```text on=nodes
        $ sudo vgchange --lockstart shared
        $ sudo lvchange --activate sy shared/files
        ```
    solution:
      common:
        - on: nodes
          run: |
            # Remove any earlier attempt.
            [ ! -d /dev/shared ] || vgchange --activate n shared
            [ ! -d /sys/kernel/dlm/lvm_shared ] || vgchange --lockstop shared
        - on: node1
          run: |
            wipefs --all --quiet /dev/mapper/data
            vgcreate --shared shared /dev/mapper/data
            lvcreate --yes --activate sy --size 256M --name files shared
        - on: [node2, node3]
          run: |
            vgchange --lockstart shared
            lvchange --activate sy shared/files
    undo:
      - description: the shared lock on node3 (the volume is active without it)
        on: node3
        run: |
          lvchange --activate n shared/files
          lvchange --activate sy --lockopt skiplv shared/files
        redo: lvchange --activate sy shared/files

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
      - command:
          description: Every node locks the file system through DLM, and none mounts it from /etc/fstab
          on: nodes
          run: |
            ! findmnt --fstab --noheadings --options nonoauto --mountpoint /srv/shared || { echo "/etc/fstab has this entry."; exit 1; }
            directory=/srv/shared
            number=$(findmnt --noheadings --raw --output MAJ:MIN $directory)
            for fs in /sys/fs/gfs2/*; do
                [[ -e $fs/id && $(< "$fs/id") == "$number" ]] || continue
                protocol=$(< "$fs/lock_module/proto_name")
                echo "$directory uses $protocol."
                [ "$protocol" = lock_dlm ]
                exit
            done
            echo "$directory is not a GFS2 mount."
            exit 1
      - command:
          description: The file system fills the volume, and has at least three journals of 16 MiB
          on: node1
          run: &layout |
            directory=/srv/shared
            read -r type blocks block_bytes < <(stat --file-system --format '%T %b %S' $directory 2>&1)
            [[ $type == *gfs2 ]] || { echo "$directory is not a GFS2 mount."; exit 1; }
            # gfs2_edit takes no locks, so it can miss a new journal. This mount ends with its namespace.
            journals=$(unshare --mount sh -c "mount -n -t gfs2meta $directory /mnt && stat -c %s /mnt/jindex/*" 2>&1) ||
                { echo "$journals"; exit 1; }
            size_mib=$((blocks * block_bytes >> 20))
            echo "Size: $size_mib MiB. Journals in MiB:$(for bytes in $journals; do echo -n " $((bytes >> 20))"; done)."
          matches: 'Size: (25\d|5[01]\d) MiB\. Journals in MiB:( 16){3}\b'
      - failover: {}
    hints:
      - Run mkfs.gfs2 once. The first part of the lock table must be the cluster's name, production. If a mount fails, `sudo dmesg` says why.
      - Clone a group of LVM-activate and Filesystem with interleave=true. LVM-activate needs vg_access_mode=lvmlockd and activation_mode=shared, and the Filesystem monitor needs OCF_CHECK_LEVEL=20. Order the clone after the lock managers, and colocate it with them.
      - |
        On one node:

        ```
        node1$ sudo mkfs.gfs2 -O -p lock_dlm -t production:files -j 3 -J 16 \
            /dev/shared/files
        ```

        Then, with pcs:

        ```
        node1$ sudo pcs cluster cib shared.xml
        node1$ sudo pcs -f shared.xml resource create --future files-lv \
            ocf:heartbeat:LVM-activate vgname=shared lvname=files \
            vg_access_mode=lvmlockd activation_mode=shared \
            op start timeout=180s op stop timeout=180s \
            op monitor interval=60s timeout=180s group shared
        node1$ sudo pcs -f shared.xml resource create --future files-fs \
            ocf:heartbeat:Filesystem device=/dev/shared/files \
            directory=/srv/shared fstype=gfs2 options=noatime \
            op start timeout=180s op stop timeout=180s \
            op monitor interval=60s timeout=180s on-fail=fence \
            OCF_CHECK_LEVEL=20 group shared
        node1$ sudo pcs -f shared.xml resource clone shared meta interleave=true
        node1$ sudo pcs -f shared.xml constraint order locking-clone \
            then shared-clone
        node1$ sudo pcs -f shared.xml constraint colocation add shared-clone \
            with locking-clone
        node1$ sudo pcs cluster cib-push shared.xml --config
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure
        crm(live/node1)configure# primitive files-lv ocf:heartbeat:LVM-activate \
            params vgname=shared lvname=files \
            vg_access_mode=lvmlockd activation_mode=shared \
            op start timeout=180s op stop timeout=180s \
            op monitor interval=60s timeout=180s
        crm(live/node1)configure# primitive files-fs ocf:heartbeat:Filesystem \
            params device=/dev/shared/files \
            directory=/srv/shared fstype=gfs2 options=noatime \
            op start timeout=180s op stop timeout=180s \
            op monitor interval=60s timeout=180s on-fail=fence \
            OCF_CHECK_LEVEL=20
        crm(live/node1)configure# group shared files-lv files-fs
        crm(live/node1)configure# clone shared-clone shared meta interleave=true
        crm(live/node1)configure# order shared-after-locking \
            Mandatory: locking-clone shared-clone
        crm(live/node1)configure# colocation shared-with-locking \
            inf: shared-clone locking-clone
        crm(live/node1)configure# commit
        crm(live/node1)configure# quit
        ```
    solution:
      pcs:
        - &remove-shared
          on: node1
          run: |
            earlier="//resources/*[.//nvpair[@value='/srv/shared' or (@name='vgname' and @value='shared')]][not(.//primitive[@type='lvmlockd'])]"
            earlier+=" | //group[primitive/@type='lvmlockd']/primitive[@type='LVM-activate' or @type='Filesystem']"
            # Remove any earlier attempt. Stop it first, because orphans stop in no particular order.
            if ids=$(cibadmin --query | xmllint --xpath "($earlier)/@id" - 2> /dev/null); then
                for id in $(cut -d '"' -f 2 <<< "$ids"); do
                    crm_resource --resource "$id" --meta --set-parameter target-role --parameter-value Stopped
                done
                crm_resource --wait --timeout 240
                cibadmin --delete-all --force --xpath "//constraints/*[.//@* = ($earlier)//@id] | $earlier"
                crm_resource --cleanup
            fi
        - &activate
          on: nodes
          run: |
            ! findmnt --source /dev/mapper/shared-files || umount --all-targets /dev/mapper/shared-files
            [ -b /dev/shared/files ] || { vgchange --lockstart shared; lvchange --activate sy shared/files; }
        - &format
          on: node1
          run: mkfs.gfs2 -q -O -p lock_dlm -t production:files -j 3 -J 16 /dev/shared/files
        - on: node1
          run: |
            cd /run
            pcs cluster cib shared.xml
            pcs -f shared.xml resource create --future files-lv \
                ocf:heartbeat:LVM-activate vgname=shared lvname=files \
                vg_access_mode=lvmlockd activation_mode=shared \
                op start timeout=180s op stop timeout=180s \
                op monitor interval=60s timeout=180s group shared
            pcs -f shared.xml resource create --future files-fs \
                ocf:heartbeat:Filesystem device=/dev/shared/files \
                directory=/srv/shared fstype=gfs2 options=noatime \
                op start timeout=180s op stop timeout=180s \
                op monitor interval=60s timeout=180s on-fail=fence \
                OCF_CHECK_LEVEL=20 group shared
            pcs -f shared.xml resource clone shared meta interleave=true
            pcs -f shared.xml constraint order locking-clone \
                then shared-clone
            pcs -f shared.xml constraint colocation add shared-clone \
                with locking-clone
            pcs cluster cib-push shared.xml --config
            crm_resource --wait --timeout 240
      crmsh:
        - *remove-shared
        - *activate
        - *format
        - on: node1
          run: |
            crm configure <<END
            primitive files-lv ocf:heartbeat:LVM-activate \
                params vgname=shared lvname=files \
                vg_access_mode=lvmlockd activation_mode=shared \
                op start timeout=180s op stop timeout=180s \
                op monitor interval=60s timeout=180s
            primitive files-fs ocf:heartbeat:Filesystem \
                params device=/dev/shared/files \
                directory=/srv/shared fstype=gfs2 options=noatime \
                op start timeout=180s op stop timeout=180s \
                op monitor interval=60s timeout=180s on-fail=fence \
                OCF_CHECK_LEVEL=20
            group shared files-lv files-fs
            clone shared-clone shared meta interleave=true
            order shared-after-locking \
                Mandatory: locking-clone shared-clone
            colocation shared-with-locking \
                inf: shared-clone locking-clone
            commit
            END
            crm_resource --wait --timeout 240
    undo:
      - description: the colocation with the lock managers
        on: node1
        run: cibadmin --delete --xpath "//rsc_colocation[@rsc='shared-clone']"
        redo: configuration
      - description: the monitor's check level
        on: node1
        run: cibadmin --delete --xpath "//op//nvpair[@name='OCF_CHECK_LEVEL']"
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
          run: lsblk --noheadings --nodeps --output SIZE /dev/shared/files
          matches: '\b512M'
      - command:
          description: The file system has grown, and has an additional journal of 32 MiB
          on: node1
          run: *layout
          # gfs2_grow adds only whole resource groups.
          matches: 'Size: [45]\d\d MiB\. Journals in MiB:( \d+){3,} 32\b'
      - mount: *mounted
    hints:
      - Work from the bottom up. Compare `lsblk /dev/shared/files` on the three nodes before you touch the file system.
      - Run lvextend on one node and `lvchange --refresh` on the others. gfs2_grow and gfs2_jadd take the mount point, and run on one node.
      - |
        Extend the volume, refresh it, and only then change the file system:

        ```
        node1$ sudo lvextend --size 512M shared/files
        node2$ sudo lvchange --refresh shared/files
        node3$ sudo lvchange --refresh shared/files
        node1$ sudo gfs2_grow /srv/shared
        node1$ sudo gfs2_jadd -j 1 -J 32 /srv/shared
        ```
    solution:
      common:
        - on: nodes
          run: lvchange --refresh shared/files
        - on: node1
          run: |
            (($(blockdev --getsize64 /dev/shared/files) >= 512 << 20)) || lvextend --size 512M shared/files
        - on: [node2, node3]
          run: lvchange --refresh shared/files
        - on: node1
          run: |
            (($(stat --file-system --format '%b * %S' /srv/shared) >= 400 << 20)) || gfs2_grow /srv/shared
        # This takes minutes under emulation, so it needs the time limit of a whole step.
        - { on: node1, run: gfs2_jadd -j 1 -J 32 /srv/shared }
        # The drill cuts the power, which would lose files that are only in memory.
        - { on: nodes, run: sync }
    undo:
      - description: the refresh on node3
        on: node3
        run: |
          dmsetup table shared-files | awk '{ $2 = 524288; print }' | dmsetup load shared-files
          dmsetup resume --nolockfs shared-files
        redo: lvchange --refresh shared/files
drills:
  - id: slow-fencing
    title: A GFS2 node loses power, and fencing takes 30 seconds longer
    fault:
      on: node3
      description: The fence device gets a delay of 30 seconds, and node3 loses power
      run: |
        for id in $(cibadmin --query | xmllint --xpath "//primitive[@type='fence_virt']/@id" - | cut -d '"' -f 2); do
            cibadmin --modify --scope resources --xml-text "<primitive id='$id'><instance_attributes id='drill-delay-$id' score='1'>
                <nvpair id='drill-delay-$id-base' name='pcmk_delay_base' value='30s'/></instance_attributes></primitive>"
        done
        crm_resource --wait --timeout 60
        systemd-run --quiet --on-active=3 --timer-property=AccuracySec=100ms sh -c 'echo o > /proc/sysrq-trigger'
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
            dlm_tool status | awk '$1 == "node" && $2 == 3 { print; fenced = $11 > 0 && $11 >= $7 } END { exit !fenced }'
    repair:
      - on: node1
        run: cibadmin --delete-all --force --xpath "//instance_attributes[starts-with(@id, 'drill-delay-')]"
      - { on: node1, run: rm -f /srv/shared/drill-* }
    after:
      - online: *online
      - mount: *mounted
takeaways:
  - GFS2 lets all nodes mount one disk, because DLM coordinates their caches and writes.
  - After a node fails, I/O that needs a new lock waits on every node until the failed node is fenced.
  - Each node starts DLM, lvmlockd, the logical volume and the file system, in that order.
  - Every node that mounts GFS2 needs its own journal.
  - Refresh an extended volume on all nodes before you grow the file system.
manPages: ["gfs2(5)", "mkfs.gfs2(8)", "gfs2_grow(8)", "gfs2_jadd(8)", "dlm_controld(8)", "dlm_tool(8)", "lvmlockd(8)", "ocf_heartbeat_LVM-activate(7)"]
