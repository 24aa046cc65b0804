# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: drbddisk
title: DRBD with Heartbeat
minutes: 40
machines: 2
requires: [auto-failback]
start:
  description: Removing the NFS setup of earlier lessons and keeping the virtual IP
  steps:
    - on: storage
      run: |
        if grep -q " /mnt/share nfs" /proc/mounts; then umount --force --lazy /mnt/share; fi
        rm -f /etc/exports.d/halab.exports
        systemctl disable --quiet --now nfs-server
    - on: nodes
      run: |
        if ! grep -q drbddisk /etc/ha.d/haresources; then
          echo 'node1 IPaddr2::{{vip}}/{{prefix}}/{{device}}' > /etc/ha.d/haresources
        fi
        if grep -q ' /srv/web nfs' /proc/mounts; then umount --force --lazy /srv/web; fi
        rm -f /etc/exports.d/halab.exports
        systemctl disable --quiet --now nfs-server
entry:
  - hosts: { name: "{{vname}}", ip: "{{vip}}", on: all }
  - ha-cf: { nodes: all, auto-failback: false }
  - heartbeat-members: { nodes: all }
  - haresources: { ip: "{{vip}}", preferred-node: node1 }
  - address: { ip: "{{vip}}", on: one-node, managed: true }
tasks:
  - id: join
    title: Configure and connect the DRBD resource
    timeout: 60
    checks:
      - drbd: { connected: true, disk: UpToDate }
      - command: { description: "r0 replicates /dev/vdb between both nodes with protocol C", run: "drbdadm dump r0 | tr -s ' \\n' ' '", on: nodes, matches: '^(?=.* protocol C;)(?=.* on node1 [^}]*/dev/vdb;)(?=.* on node2 [^}]*/dev/vdb;)' }
      - unit: { name: drbd, enabled: true, on: nodes }
    hints:
      - The whole configuration is one file, identical on both nodes. Each node then initialises its own disk, and one node declares the two disks identical.
      - Create /etc/drbd.d/r0.res, then run drbdadm create-md and drbdadm up on both nodes. Run drbdadm new-current-uuid on one node only. Also enable DRBD at boot, because it must be running before Heartbeat starts.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo tee /etc/drbd.d/r0.res <<END
        resource r0 {
            device    /dev/drbd0;
            disk      /dev/vdb;
            meta-disk internal;
            startup { wfc-timeout 30; degr-wfc-timeout 30;
                      outdated-wfc-timeout 20; }
            net  { protocol C; }
            disk { c-plan-ahead 0; resync-rate 40M; }
            on node1 { address {{node1_ip}}:7789; }
            on node2 { address {{node2_ip}}:7789; }
        }
        END
        $ sudo drbdadm create-md r0
        $ sudo drbdadm up r0
        $ sudo systemctl enable drbd
        ```

        When DRBD is up on both nodes, run this on one of them:

        ```
        node1$ sudo drbdadm new-current-uuid --clear-bitmap r0/0
        ```
    solution:
      common:
        - on: nodes
          run: |
            cat > /etc/drbd.d/r0.res <<END
            resource r0 {
                device    /dev/drbd0;
                disk      /dev/vdb;
                meta-disk internal;
                startup { wfc-timeout 30; degr-wfc-timeout 30;
                          outdated-wfc-timeout 20; }
                net  { protocol C; }
                disk { c-plan-ahead 0; resync-rate 40M; }
                on node1 { address {{node1_ip}}:7789; }
                on node2 { address {{node2_ip}}:7789; }
            }
            END
            modprobe drbd
            # Keep existing metadata, which records the state of the data.
            drbdadm dump-md r0 > /dev/null 2>&1 || drbdadm status r0 > /dev/null 2>&1 || drbdadm create-md --force r0
            drbdadm adjust r0
            systemctl enable --quiet drbd
        - on: node1
          run: |
            timeout 30 drbdadm wait-connect r0
            # Skip the initial sync only if neither side has data.
            if [ "$(drbdadm dstate r0)" = Inconsistent/Inconsistent ]; then
              drbdadm new-current-uuid --clear-bitmap r0/0
            fi
    undo:
      - description: the replication link
        on: node2
        run: drbdadm disconnect r0
        redo: drbdadm connect r0
      - description: the DRBD resource file on node2
        on: node2
        run: mv /etc/drbd.d/r0.res /run/halab-kept
        redo: mv /run/halab-kept /etc/drbd.d/r0.res
      - description: DRBD enabled at boot
        on: node1
        run: systemctl disable --quiet --no-reload drbd
        redo: systemctl enable --quiet --no-reload drbd

  - id: fill
    title: Mount the disk by hand and create a file
    timeout: 30
    checks:
      - drbd: { connected: true, disk: UpToDate, primary: node1 }
      - mount: { target: /srv/data, source: /dev/drbd0, type: ext4, on: node1 }
      - command: { description: /srv/data/history is not empty, run: cat /srv/data/history, on: node1, matches: '\w' }
    hints:
      - Only the primary can write to the device. Promote node1, create a file system on the device, and mount it.
      - Run drbdadm primary, mkfs.ext4 and mount, in that order and only on node1. Always use /dev/drbd0, never /dev/vdb.
      - |
        ```
        node1$ sudo drbdadm primary r0
        node1$ sudo mkfs.ext4 /dev/drbd0
        node1$ sudo mkdir -p /srv/data
        node1$ sudo mount /dev/drbd0 /srv/data
        node1$ echo "node1 was here" | sudo tee /srv/data/history
        ```
    solution:
      common:
        - on: node1
          run: |
            drbdadm primary r0
            if ! blkid --probe /dev/drbd0 > /dev/null; then mkfs.ext4 -q /dev/drbd0; fi
            mkdir -p /srv/data
            mountpoint --quiet /srv/data || mount /dev/drbd0 /srv/data
            echo "node1 was here" >> /srv/data/history
    undo:
      - description: the mount
        on: node1
        run: umount /srv/data
        redo: mount /dev/drbd0 /srv/data
      - description: the file
        on: node1
        run: mv /srv/data/history /srv/data/kept
        redo: mv /srv/data/kept /srv/data/history

  - id: line
    title: Let Heartbeat manage the disk
    timeout: 240
    checks:
      - haresources: { ip: "{{vip}}", preferred-node: node1, before: ["drbddisk::r0", "Filesystem::/dev/drbd0::/srv/data"] }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - mount: { target: /srv/data, source: /dev/drbd0, type: ext4, on: one-node, managed: true }
      - address: { ip: "{{vip}}", on: one-node, managed: true }
      - command: { description: The file is readable on the node that has the disk mounted, run: cat /srv/data/history, on: one-node, matches: '\w' }
      - failover: {}
    hints:
      - List the resources in haresources from left to right, in the order in which you started them by hand. The virtual IP comes last.
      - The drbddisk script takes the name of a DRBD resource and promotes it to primary. Filesystem then mounts the device. After editing the file, tell node1 to take over its own group.
      - |
        On both nodes:

        ```text on=nodes
        $ sudo tee /etc/ha.d/haresources <<END
        node1 drbddisk::r0 Filesystem::/dev/drbd0::/srv/data::ext4 \
          IPaddr2::{{vip}}/{{prefix}}/{{device}}
        END
        ```

        Then tell node1 to take over its own group:

        ```
        node1$ sudo /usr/share/heartbeat/hb_takeover local
        ```
    solution:
      common:
        - on: nodes
          run: |
            echo 'node1 drbddisk::r0 Filesystem::/dev/drbd0::/srv/data::ext4 IPaddr2::{{vip}}/{{prefix}}/{{device}}' > /etc/ha.d/haresources
        - on: node1
          run: |
            /usr/share/heartbeat/hb_takeover local
    undo:
      - description: drbddisk in haresources on node2
        on: node2
        run: |
          cp /etc/ha.d/haresources /run/halab-kept
          sed -i 's/drbddisk::r0 //' /etc/ha.d/haresources
        redo: cp /run/halab-kept /etc/ha.d/haresources
      - description: the correct order (the file system would be mounted before DRBD is primary)
        on: nodes
        run: |
          cp /etc/ha.d/haresources /run/halab-kept
          sed -i -E 's/(drbddisk\S+) (Filesystem\S+)/\2 \1/' /etc/ha.d/haresources
        redo: cp /run/halab-kept /etc/ha.d/haresources
      - description: the second replica (the disk of node2 is detached)
        on: node2
        run: drbdadm detach r0
        redo: drbdadm attach r0
      - description: the mount
        on: node1
        run: umount /srv/data
        redo: mount /dev/drbd0 /srv/data
      - description: Heartbeat's sole control of the mount (node2 also has it in /etc/fstab)
        on: node2
        run: echo '/dev/drbd0 /srv/data ext4 defaults 0 0' >> /etc/fstab
        redo: sed -i '/drbd0/d' /etc/fstab
drills:
  - id: power-cut
    title: Cut the power to the DRBD primary
    active: { address: "{{vip}}" }
    fault: { power-off: "{{active}}" }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 240, minSeconds: 0 }
    timeout: 240
    then:
      - drbd: { connected: false, primary: one-node }
      - mount: { target: /srv/data, type: ext4, on: one-node, managed: true }
      - command: { description: The file written before the power cut is still there, run: cat /srv/data/history, on: one-node, matches: 'node1' }
    after:
      - heartbeat-members: { nodes: all }
      - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - mount: { target: /srv/data, type: ext4, on: one-node, managed: true }
takeaways:
  - With protocol C, DRBD acknowledges a write only when the data is on both nodes, provided that the nodes are connected.
  - Only the primary can mount the device. drbddisk promotes the node, and Filesystem then mounts the file system.
  - Heartbeat checks the status of each resource, and starts only those that are not already running.
  - Heartbeat does not start DRBD itself. DRBD must already be running on both nodes, so you enable it at boot.
manPages: ["drbd.conf-8.4(5)", "drbdadm(8)", "ocf_heartbeat_Filesystem(7)"]
