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
          run: |
            [ -b /dev/md/san ] || { echo "/dev/md/san does not exist."; exit 1; }
            array=$(readlink -f /dev/md/san)
            cd "/sys/block/${array##*/}/md" || exit 1
            declare -A synced=() spare=()
            # Count disks, because two partitions of one disk fail together.
            for member in dev-vd*; do
                case $(< "$member/state") in
                    *faulty*) ;;
                    *in_sync*) synced[${member:4:3}]=1 ;;
                    *spare*) spare[${member:4:3}]=1 ;;
                esac
            done
            for disk in "${!synced[@]}"; do unset "spare[$disk]"; done
            echo "$(< level), disks in sync: ${#synced[@]}, missing: $(< degraded), spare: ${#spare[@]}"
          matches: "^raid1, disks in sync: 2, missing: 0, spare: 1"
      - command:
          description: mdadm.conf lists the array by its UUID, and gives it no other name
          on: storage
          run: |
            uuid=$(mdadm --detail --export /dev/md/san | sed -n 's/^MD_UUID=//p')
            line=$(grep -hsi "^[^#]*UUID=${uuid:-missing}" /etc/mdadm/mdadm.conf /etc/mdadm/mdadm.conf.d/*.conf)
            [ -n "$line" ] || { echo "No line has the UUID of /dev/md/san."; exit 1; }
            echo "$line"
            [[ $line != */dev/md* || $line == */dev/md/san[[:space:]]* ]]
      - command:
          description: mdadm.conf names a program that receives the array's events
          on: storage
          run: |
            read -r _ program _ < <(grep -hsi '^PROGRAM' /etc/mdadm/mdadm.conf /etc/mdadm/mdadm.conf.d/*.conf)
            [ -n "$program" ] || { echo "There is no PROGRAM line."; exit 1; }
            [[ -f $program && -x $program ]] || { echo "$program is not an executable file."; exit 1; }
            echo "$program"
      - unit: { name: mdmonitor, active: true, on: storage }
    hints:
      - mdadm creates, describes and monitors arrays. /proc/mdstat shows their state.
      - Give `mdadm --create` two RAID devices and one spare device. /etc/mdadm/mdadm.conf needs a PROGRAM line and the output of `mdadm --detail --scan`.
      - |
        ```
        storage$ sudo tee /usr/local/sbin/raid-event <<'END'
        #!/bin/sh
        echo "$*" >> /var/log/raid-events
        END
        storage$ sudo chmod +x /usr/local/sbin/raid-event
        storage$ sudo tee -a /etc/mdadm/mdadm.conf <<END
        PROGRAM /usr/local/sbin/raid-event
        MONITORDELAY 10
        END
        storage$ sudo mdadm --create /dev/md/san --run --level=1 --size=32M \
            --bitmap=none --raid-devices=2 --spare-devices=1 \
            /dev/vdb /dev/vdc /dev/vdd
        storage$ sudo udevadm wait --timeout=60 /dev/md/san
        storage$ sudo mdadm --detail --scan | sudo tee -a /etc/mdadm/mdadm.conf
        storage$ sudo systemctl restart mdmonitor
        storage$ cat /proc/mdstat
        ...
        md127 : active raid1 vdd[2](S) vdc[1] vdb[0]
              32768 blocks super 1.2 [2/2] [UU]
        ...
        ```
    solution:
      common:
        - on: storage
          run: |
            cat > /usr/local/sbin/raid-event <<'END'
            #!/bin/sh
            echo "$*" >> /var/log/raid-events
            END
            chmod +x /usr/local/sbin/raid-event
            # Remove any earlier attempt.
            sed -i '/^ARRAY/d; /^PROGRAM/d; /^MONITORDELAY/d' /etc/mdadm/mdadm.conf
            systemctl stop mdmonitor
            mdadm --stop --scan
            printf 'PROGRAM /usr/local/sbin/raid-event\nMONITORDELAY 10\n' >> /etc/mdadm/mdadm.conf
            mdadm --create /dev/md/san --run --level=1 --size=32M --bitmap=none \
                --raid-devices=2 --spare-devices=1 /dev/vdb /dev/vdc /dev/vdd
            udevadm wait --timeout=60 /dev/md/san
            mdadm --detail --scan >> /etc/mdadm/mdadm.conf
            systemctl restart mdmonitor
            while grep -q resync /proc/mdstat; do sleep 1; done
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
      - |
        ```
        storage$ sudo mdadm /dev/md/san --fail /dev/vdb
        storage$ cat /proc/mdstat
        ...
        md127 : active raid1 vdd[2] vdc[1] vdb[0](F)
              32768 blocks super 1.2 [2/2] [UU]
        ...
        storage$ cat /var/log/raid-events
        ...
        Fail /dev/md/san /dev/vdb
        ...
        storage$ sudo mdadm /dev/md/san --remove /dev/vdb
        storage$ sudo mdadm --zero-superblock /dev/vdb
        storage$ sudo mdadm /dev/md/san --add /dev/vdb
        ```
    solution:
      common:
        - on: storage
          run: |
            disk=$(mdadm --detail /dev/md/san | awk '/faulty/ { failed = $NF } /active sync/ { active = $NF }
                END { print failed ? failed : active }')
            mdadm /dev/md/san --fail "$disk"
            until grep -qsw Fail /var/log/raid-events && grep -qF '[UU]' /proc/mdstat; do sleep 1; done
            mdadm /dev/md/san --remove "$disk"
            mdadm --zero-superblock "$disk"
            mdadm /dev/md/san --add "$disk"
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
            echo "$(($(< size) / 2048)) MiB, consistency policy: $(< md/consistency_policy)"
          matches: '^\d{4,} MiB, consistency policy: bitmap'
      - command: &volumes
          description: The volumes sbd (8 MiB), data (700 MiB) and reserved (16 MiB) are on the array
          on: storage
          run: |
            fail() { echo "$1"; exit 1; }
            for wanted in sbd:8 data:700 reserved:16; do
                volume=/dev/san/${wanted%:*}
                device=$(readlink -e "$volume") || fail "$volume is missing or inactive."
                cd "/sys/block/${device##*/}" || exit 1
                size=$(($(< size) / 2048))
                ((size >= ${wanted#*:})) || fail "$volume has only $size MiB."
                for below in slaves/*; do
                    [ "/dev/${below#*/}" -ef /dev/md/san ] || fail "$volume is not directly on /dev/md/san."
                done
            done
            echo "All three volumes are active."
    hints:
      - The array uses only 32 MiB of each disk so far. Grow it before you give it to LVM, or run pvresize afterwards.
      - Run `mdadm --grow` once with --size=max and once with --bitmap=internal. Then run vgcreate, and lvcreate for each volume.
      - |
        ```
        storage$ sudo mdadm --grow /dev/md/san --size=max --assume-clean
        storage$ sudo mdadm --grow /dev/md/san --bitmap=internal
        storage$ sudo vgcreate san /dev/md/san
        storage$ sudo lvcreate --name sbd --size 8M san
        storage$ sudo lvcreate --name data --size 700M san
        storage$ sudo lvcreate --name reserved --size 16M san
        ```
    solution:
      common:
        - on: storage
          run: |
            (($(blockdev --getsize64 /dev/md/san) >= 1000 * 2**20)) || mdadm --grow /dev/md/san --size=max --assume-clean
            while grep -q resync /proc/mdstat; do sleep 1; done
            grep -q bitmap /proc/mdstat || mdadm --grow /dev/md/san --bitmap=internal
            # Remove any earlier attempt.
            ! vgs san > /dev/null 2>&1 || vgremove --yes san
            vgcreate --yes san /dev/md/san
            lvcreate --yes --name sbd --size 8M san
            lvcreate --yes --name data --size 700M san
            lvcreate --yes --name reserved --size 16M san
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
          run: |
            lvs --noheadings --nosuffix --units m --options lv_name,segtype,lv_size,origin san | awk '
                $1 == "archive" { type = $2; size = $3 + 0 }
                $4 == "archive" && $2 == "thin" && (!before || $3 + 0 < before) { before = $3 + 0 }
                END {
                    if (type != "thin") { print "There is no thin volume named archive."; exit 1 }
                    if (!before) { print "archive has no thin snapshot."; exit 1 }
                    print "archive has " size " MiB, and its snapshot has " before " MiB."
                    exit !(size >= 64 && before < size)
                }'
    hints:
      - A thin volume needs a thin pool. A snapshot keeps the size that its origin had at the time, so the order of the steps matters.
      - Run lvcreate with --thin and --virtualsize, then lvcreate with --snapshot and no size, and finally lvextend.
      - |
        ```
        storage$ sudo systemctl enable --now dm-event.socket
        storage$ sudo lvcreate --thin --size 16M --virtualsize 8M \
            --name archive san/pool
        storage$ sudo lvcreate --snapshot --name before san/archive
        storage$ sudo lvextend --size 64M san/archive
        storage$ sudo lvs --options lv_name,lv_size,pool_lv,origin san
        ```
    solution:
      common:
        - on: storage
          run: |
            # Remove any earlier attempt.
            lvremove --yes --select 'vg_name=san && (lv_name=archive || lv_name=before || lv_name=pool)'
            systemctl enable --now dm-event.socket
            lvcreate --yes --thin --size 16M --virtualsize 8M --name archive san/pool
            lvcreate --snapshot --name before san/archive
            lvextend --size 64M san/archive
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
      - command: &exported
          description: Each network has a portal group that exports the three LUNs, to the nodes only
          on: storage
          run: |
            fail() { echo "$1"; exit 1; }
            shopt -s nullglob
            iqn=iqn.2026-11.test.halab volumes=(sbd data reserved) previous=
            cd /sys/kernel/config/target/iscsi/$iqn:san 2> /dev/null || fail "The target $iqn:san does not exist."
            for group in tpgt_*; do
                [ "$(< $group/attrib/generate_node_acls)" = 0 ] || fail "tpg${group#*_} admits any initiator (generate_node_acls)."
                for acl in "$group"/acls/*; do
                    [[ $acl == */$iqn:node[123] ]] || fail "tpg${group#*_} also admits ${acl##*/}."
                done
            done
            for address in {{storage_ip}} {{storage_backup_ip}}; do
                portals=(tpgt_*/np/"$address":3260)
                group=${portals[0]%%/*}
                [ -n "$group" ] || fail "No portal is bound to $address:3260."
                [ "$group" != "$previous" ] || fail "Both portals are in the same portal group."
                previous=$group name=tpg${group#*_}
                [ "$(< $group/enable)" = 1 ] || fail "$name is disabled."
                for node in node1 node2 node3; do
                    for lun in 0 1 2; do
                        mapped=$group/acls/$iqn:$node/lun_$lun
                        paths=("$mapped"/*/*/udev_path)
                        [[ -n ${paths[0]} && $(< "${paths[0]}") -ef /dev/san/${volumes[lun]} ]] ||
                            fail "$name does not offer /dev/san/${volumes[lun]} to $iqn:$node as LUN $lun."
                        [ "$(< $mapped/write_protect)" = 0 ] || fail "LUN $lun of $name is read-only for $node."
                    done
                done
            done
            echo "Both portal groups export LUNs 0 to 2."
      - command:
          description: The target's portals and LUN mappings are saved
          on: storage
          run: |
            saved=$(jq -r '.targets[] | .wwn as $target | .tpgs[] | select(.enable and .attributes.generate_node_acls != 1) |
                "\($target)/tpgt_\(.tag)/" + ((.portals[] | "np/\(.ip_address):\(.port)"),
                    (.node_acls[] | "acls/\(.node_wwn)/lun_\(.mapped_luns[].index)"))' /etc/rtslib-fb-target/saveconfig.json) || exit 1
            cd /sys/kernel/config/target/iscsi || exit 1
            for item in iqn.2026-11.test.halab:san/tpgt_*/{np/*,acls/*/lun_*}; do
                [[ $saved == *"$item"* ]] || { echo "saveconfig.json differs from the running target at ${item#*/}."; exit 1; }
            done
            echo "saveconfig.json has them all."
      - unit: { name: rtslib-fb-targetctl, enabled: true, on: storage }
      - command:
          description: At boot, the target waits for the device units of its volumes
          on: storage
          run: |
            after=$(systemctl show --property=After rtslib-fb-targetctl)
            wanted=$(systemctl show --property=Wants,Requires,BindsTo rtslib-fb-targetctl)
            for volume in sbd data reserved; do
                [[ $after == *$volume.device* && $wanted == *$volume.device* ]] ||
                    { echo "rtslib-fb-targetctl needs both Wants= and After= for dev-san-$volume.device."; exit 1; }
            done
            echo "It waits for all three."
    hints:
      - "`sudo targetcli ls` shows what exists. You need three block backstores, one target and two portal groups."
      - Each portal group needs one portal, the LUNs in the order sbd, data, reserved, and the three initiator names. Delete a portal on 0.0.0.0 first, because it occupies the port. `sudo targetcli clearconfig confirm=true` lets you start again.
      - |
        ```
        storage$ sudo targetcli <<END
        set global auto_add_default_portal=false
        /backstores/block create sbd /dev/san/sbd
        /backstores/block create data /dev/san/data
        /backstores/block create reserved /dev/san/reserved
        /iscsi create iqn.2026-11.test.halab:san
        cd /iscsi/iqn.2026-11.test.halab:san
        create 2
        tpg1/portals create {{storage_ip}}
        tpg2/portals create {{storage_backup_ip}}
        exit
        END
        storage$ tee exports <<END
        luns/ create /backstores/block/sbd
        luns/ create /backstores/block/data
        luns/ create /backstores/block/reserved
        acls/ create iqn.2026-11.test.halab:node1
        acls/ create iqn.2026-11.test.halab:node2
        acls/ create iqn.2026-11.test.halab:node3
        END
        storage$ sudo targetcli <<END
        cd /iscsi/iqn.2026-11.test.halab:san/tpg1
        $(cat exports)
        cd ../tpg2
        $(cat exports)
        cd /
        ls
        exit
        END
        storage$ sudo systemctl edit --stdin rtslib-fb-targetctl <<END
        [Unit]
        Wants=dev-san-sbd.device dev-san-data.device dev-san-reserved.device
        After=dev-san-sbd.device dev-san-data.device dev-san-reserved.device
        END
        storage$ sudo systemctl enable rtslib-fb-targetctl
        ```
    solution:
      common:
        - on: storage
          run: |
            iqn=iqn.2026-11.test.halab
            {
                echo clearconfig confirm=true
                echo set global auto_add_default_portal=false
                for volume in sbd data reserved; do echo /backstores/block create $volume /dev/san/$volume; done
                echo /iscsi create $iqn:san
                echo /iscsi/$iqn:san create 2
                echo /iscsi/$iqn:san/tpg1/portals create {{storage_ip}}
                echo /iscsi/$iqn:san/tpg2/portals create {{storage_backup_ip}}
                for group in tpg1 tpg2; do
                    printf "/iscsi/$iqn:san/$group/luns create /backstores/block/%s\n" sbd data reserved
                    printf "/iscsi/$iqn:san/$group/acls create $iqn:%s\n" node1 node2 node3
                done
                echo exit
            } | targetcli
            mkdir -p /etc/systemd/system/rtslib-fb-targetctl.service.d
            cat > /etc/systemd/system/rtslib-fb-targetctl.service.d/override.conf <<END
            [Unit]
            Wants=dev-san-sbd.device dev-san-data.device dev-san-reserved.device
            After=dev-san-sbd.device dev-san-data.device dev-san-reserved.device
            END
            systemctl enable --quiet rtslib-fb-targetctl
            sync
    undo:
      - description: the restriction to the three nodes
        on: storage
        run: echo 1 > /sys/kernel/config/target/iscsi/iqn.2026-11.test.halab:san/tpgt_2/attrib/generate_node_acls
        redo: echo 0 > /sys/kernel/config/target/iscsi/iqn.2026-11.test.halab:san/tpgt_2/attrib/generate_node_acls
      - description: node3 in the saved configuration
        on: storage
        run: sed -i s/halab:node3/halab:node4/ /etc/rtslib-fb-target/saveconfig.json
        redo: sed -i s/halab:node4/halab:node3/ /etc/rtslib-fb-target/saveconfig.json; sync
drills:
  - id: reset
    title: The storage server is reset
    fault:
      on: storage
      description: storage reboots without shutting down its services
      run: |
        sync
        # Wait a second, so that the command can report success first.
        systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms systemctl reboot --force --force
    outage:
      command: timeout 2 bash -c ':> /dev/tcp/{{storage_ip}}/3260'
      from: node1
      minSeconds: 2
      maxSeconds: 240
    timeout: 240
    then:
      - command: *exported
    after:
      - command: *mirror
      - command: *volumes
      - unit: { name: mdmonitor, active: true, on: storage }
takeaways:
  - RAID hides a disk failure from applications, and from you. Monitor the array.
  - A hot spare starts the rebuild at once. You still have to replace the failed disk.
  - A thin pool can promise more space than it has. A snapshot shares the disks of its origin, so it is not a backup.
  - The array, the volumes and the target must start in that order. Only a reboot proves that they do.
manPages: ["mdadm(8)", "mdadm.conf(5)", "md(4)", "lvm(8)", "lvmthin(7)", "targetcli(8)"]
