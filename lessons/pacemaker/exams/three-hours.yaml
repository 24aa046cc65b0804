format: 1
title: Three-hour practice exam
minutes: 180
passPercent: 70
requires: [node-setup]
setup:
  - { on: nodes, run: "{{run delay-corosync-start.sh}}" }
values:
  cluster: [bravo, depot, prod02, east]
  delay: ["5", "8", "10"]
  volume: [shared, vault, store]
  port: ["7788", "7790", "7795"]
  directory: [/srv/shared, /srv/app, /data]
  address: ["{{vip}}", "{{vip2}}"]
  banner: [Served from DRBD, Replicated and ready, Two copies of everything]
  export: [files, documents, uploads]
  stickiness: ["150", "200", "500"]
  threshold: ["2", "3", "4"]
intro: |
  node1 ({{node1_ip}}) and node2 ({{node2_ip}}) have Corosync, Pacemaker, pcs, crmsh, DRBD, Apache
  and an NFS server installed, but nothing is configured. Each node has an empty disk, `/dev/vdb`.
  The VM `storage` ({{storage_ip}}) acts as a client. The cluster must monitor every resource.

  pcsd is not running, and the nodes cannot log in to each other with SSH. You may use any tool and
  the man pages. A drop-in file already delays Corosync until 30 seconds after a boot, so that a
  fenced node does not rejoin too early.
objectives:
  - title: Create the cluster
    lesson: first-cluster
    text: |
      Create a cluster named `{{cluster}}` from both nodes. The cluster must start at boot. Use a
      Corosync token timeout of 5000 ms instead of the default 3000, because the VMs can be slow.
    criteria:
      - id: members
        description: Both nodes start the cluster at boot and join it.
        points: 8
        checks:
          - online: { nodes: all, dc: true }
      - id: corosync
        description: corosync.conf has the required name and token timeout.
        points: 4
        checks:
          - corosync-conf: { nodes: [node1, node2] }
          - command:
              description: corosync.conf has the cluster name {{cluster}} and the token timeout 5000
              on: nodes
              run: |
                [ "$(grep -cE '^\s*(cluster_name:\s*{{cluster}}|token:\s*5000)\s*$' /etc/corosync/corosync.conf)" = 2 ] ||
                    { echo "cluster_name or token is missing, repeated or has another value."; exit 1; }
  - title: Add a quorum device
    lesson: quorum
    text: |
      The cluster must get a third vote from a quorum device on `storage`. You need not use TLS.
    criteria:
      - id: quorum-device
        description: The quorum device is connected, and its vote counts.
        points: 14
        checks:
          - quorum: { witness: storage }
          - unit: { name: corosync-qnetd.service, enabled: true, on: storage }
  - title: Configure fencing
    lesson: fencing
    text: |
      Each node must be able to fence the other, with one or more monitored fence devices. Use the
      agent `fence_virt` on the serial port `/dev/ttyS1`. On that port, the hypervisor knows node1
      as `halab_node1` and node2 as `halab_node2`. You may test the fencing.

      In a fence race, the node that runs the services must get a head start of {{delay}} seconds,
      whichever node that is.
    criteria:
      - id: fencing
        description: Fencing is enabled, and the device can fence each node.
        points: 14
        checks:
          - fencing: { proven: false }
          - failover: { skip: [placement, standby, reboot, client] }
      - id: fence-race
        description: The node with the services gets a head start in a fence race.
        points: 6
        checks:
          - command:
              description: priority-fencing-delay is {{delay}} seconds
              on: node1
              run: |
                {{run find-in-cib.sh}} "//crm_config//nvpair[@name='priority-fencing-delay']" "The property is not set." &&
                    crm_attribute --query --quiet --name priority-fencing-delay
              matches: ^{{delay}}(s|sec)?$
          - command:
              description: Resources have a priority above 0
              on: node1
              run: |
                {{run find-in-cib.sh}} "//meta_attributes[not(parent::*[@class='stonith'])]/nvpair[@name='priority'][@value > 0]" \
                    "Neither a resource nor the defaults set such a priority."
  - title: Replicate a disk
    lesson: drbd
    text: |
      Replicate `/dev/vdb` synchronously as the DRBD resource `{{volume}}`, with the device
      `/dev/drbd0` and the TCP port {{port}}. The cluster must promote the resource on one node, and
      mount an ext4 file system from it on `{{directory}}`.
    criteria:
      - id: replication
        description: DRBD replicates the disk synchronously on the required port.
        points: 10
        checks:
          - drbd: { connected: true, disk: UpToDate }
          - command:
              description: The resource {{volume}} uses port {{port}}
              on: nodes
              run: |
                [ "$(drbdadm dump {{volume}} | grep -cE ':{{port}};')" = 2 ] ||
                    { echo "The resource does not have two addresses with this port."; exit 1; }
          - command:
              description: DRBD uses protocol C
              on: nodes
              run: grep -E '^ *0:.* C ' /proc/drbd
      - id: promotion
        description: The cluster promotes the resource on one node, and monitors both roles.
        points: 8
        checks:
          - promoted: { agent: "ocf:linbit:drbd", with: { drbd_resource: "{{volume}}" }, meta: { notify: true } }
      - id: constraints
        description: The file system starts on the promoted node, after the promotion.
        points: 8
        checks:
          - resource: &filesystem-started
              agent: "ocf:heartbeat:Filesystem"
              started: once
          - colocated:
              resource: &filesystem { agent: "ocf:heartbeat:Filesystem" }
              with: &drbd { agent: "ocf:linbit:drbd" }
              role: Promoted
          - ordered: { first: *drbd, then: *filesystem, action: promote }
      - id: mount
        description: The file system is mounted, also after the loss of either node.
        points: 10
        survivesCrash: true
        checks:
          - resource: *filesystem-started
          - mount: { target: "{{directory}}", source: /dev/drbd0, type: ext4, on: one-node, managed: true }
  - title: Protect the data from a stale copy
    lesson: drbd-fencing
    text: |
      If only the replication link fails, the cluster must not promote the node with the outdated
      data. That restriction must end by itself when the node has caught up.
    criteria:
      - id: drbd-fencing
        description: DRBD has a fencing policy, and handlers that fence and unfence the peer.
        points: 12
        checks:
          - drbd: { connected: true }
          - command:
              description: The resource {{volume}} has a fencing policy and both handlers
              on: nodes
              run: |
                drbdadm --dry-run attach {{volume}} | grep -q fencing=resource- &&
                    [ -x "$(drbdadm --dry-run fence-peer {{volume}} | grep -oP '/\S*/crm-fence-peer[^\\ ]*')" ] &&
                    [ -x "$(for handler in after-resync-target unfence-peer; do drbdadm --dry-run $handler {{volume}}; done |
                        grep -m 1 -oP '/\S*/crm-unfence-peer[^\\ ]*')" ]
  - title: Add a web server
    lesson: web-server
    text: |
      The cluster must provide the address {{address}}/{{prefix}}, and run Apache with the agent
      `ocf:heartbeat:apache`. `http://{{address}}/` must return the file
      `{{directory}}/www/index.html`, which must contain the text `{{banner}}`. Colocate the address
      and Apache with the file system.
    criteria:
      - id: web-constraints
        description: Apache and the address run with the file system, and Apache starts after it.
        points: 8
        checks:
          - resource: &apache-started { agent: "ocf:heartbeat:apache", started: once }
          - colocated:
              resource: &address { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{address}}" } }
              with: *filesystem
          - colocated: { resource: &apache { agent: "ocf:heartbeat:apache" }, with: *filesystem }
          - ordered: { first: *filesystem, then: *apache }
      - id: page
        description: A client gets the page, also after the loss of either node.
        points: 16
        survivesCrash: true
        checks:
          - resource: *apache-started
          - command:
              description: storage gets the required text from http://{{address}}/
              on: storage
              run: curl -fsS --max-time 3 http://{{address}}/ | grep -F '{{banner}}'
          - command:
              description: Apache returns the file {{directory}}/www/index.html
              on: one-node
              run: test -f {{directory}}/www/index.html && curl -fsS --max-time 3 http://{{address}}/ | cmp - {{directory}}/www/index.html
  - title: Add an NFS server
    lesson: nfs-on-drbd
    text: |
      The cluster must export `{{directory}}/{{export}}` at the same address, read-write, to
      {{network}}/{{prefix}}. Use the agents `ocf:heartbeat:nfsserver` and `ocf:heartbeat:exportfs`.
      The server's record of its clients must move with the data. Clients must not reach the address
      before the export is ready.
    criteria:
      - id: nfs-state
        description: The NFS server keeps its state on the replicated file system.
        points: 6
        checks:
          - resource: { agent: "ocf:heartbeat:nfsserver", started: once }
          - ordered: { first: *filesystem, then: { agent: "ocf:heartbeat:nfsserver" } }
          - command:
              description: nfs_shared_infodir is below {{directory}}
              on: node1
              run: |
                {{run find-in-cib.sh}} "//nvpair[@name='nfs_shared_infodir'][starts-with(@value, '{{directory}}/')]" \
                    "The parameter is not set, or names another directory."
      - id: nfs-order
        description: The export starts after the file system and before the address.
        points: 6
        checks:
          - ordered:
              first: *filesystem
              then: &export { agent: "ocf:heartbeat:exportfs", with: { directory: "{{directory}}/{{export}}" } }
          - ordered: { first: *export, then: *address }
      - id: export
        description: The directory is exported, also after the loss of either node.
        points: 12
        survivesCrash: true
        checks:
          - resource: { agent: "ocf:heartbeat:exportfs", with: { directory: "{{directory}}/{{export}}" }, started: once }
          - exported: { path: "{{directory}}/{{export}}", to: "{{network}}/{{prefix}}", options: [rw], on: one-node }
          - command:
              description: storage can connect to the NFS server at {{address}}
              on: storage
              run: timeout 3 bash -c 'exec 3< /dev/tcp/{{address}}/2049' || exit 1
  - title: Set the failover policy
    lesson: failover-policy
    text: |
      Set the cluster-wide default for resource stickiness to {{stickiness}}. Configure the Apache
      resource so that it moves to the other node after {{threshold}} failures.
    criteria:
      - id: stickiness
        description: The default stickiness has the required value.
        points: 4
        checks:
          - resource-default: { name: resource-stickiness, is: "{{stickiness}}" }
      - id: threshold
        description: Apache has the required migration threshold.
        points: 4
        checks:
          - resource:
              agent: "ocf:heartbeat:apache"
              started: once
              meta: { migration-threshold: "{{threshold}}" }
incidents:
  - { level: medium, points: 20 }
  - { level: hard, points: 30 }
solution:
  crmsh:
    - &quorum-device
      on: storage
      run: systemctl enable --quiet --now corosync-qnetd
    - &prepare-nodes
      on: nodes
      run: |
        cat > /etc/corosync/corosync.conf <<'END'
        totem {
            version: 2
            cluster_name: {{cluster}}
            token: 5000
            seqno_unchanged_const: 5
        }
        nodelist {
            node {
                name: node1
                nodeid: 1
                ring0_addr: {{node1_ip}}
            }
            node {
                name: node2
                nodeid: 2
                ring0_addr: {{node2_ip}}
            }
        }
        quorum {
            provider: corosync_votequorum
            wait_for_all: 1
            device {
                model: net
                votes: 1
                timeout: 8000
                sync_timeout: 12000
                net {
                    host: {{storage_ip}}
                    algorithm: ffsplit
                    tls: off
                }
            }
        }
        END
        cat > /etc/drbd.d/{{volume}}.res <<'END'
        resource {{volume}} {
            device    /dev/drbd0;
            disk      /dev/vdb;
            meta-disk internal;
            net { protocol C; }
            on node1 { address {{node1_ip}}:{{port}}; }
            on node2 { address {{node2_ip}}:{{port}}; }
        }
        END
        mkdir -p {{directory}}
        sed -i 's|/var/www/html|{{directory}}/www|' /etc/apache2/sites-available/000-default.conf
        printf '<Directory {{directory}}/www>\nRequire all granted\n</Directory>\n' > /etc/apache2/conf-enabled/site.conf
        modprobe drbd
        drbdadm create-md --force {{volume}}
        drbdadm up {{volume}}
        systemctl enable --quiet --now corosync corosync-qdevice pacemaker
    - &connected
      wait-for:
        - online: { nodes: all, dc: true }
        - drbd: { connected: true }
    - &format
      on: node1
      run: |
        # Both disks are empty, so skip the initial synchronisation.
        drbdadm new-current-uuid --clear-bitmap {{volume}}/0
        drbdadm primary {{volume}}
        mkfs.ext4 -q /dev/drbd0
        mount /dev/drbd0 {{directory}}
        mkdir {{directory}}/www {{directory}}/{{export}}
        echo '{{banner}}' > {{directory}}/www/index.html
        umount {{directory}}
        drbdadm secondary {{volume}}
    - &drbd-fencing
      on: nodes
      run: |
        sed -i '/meta-disk/r /dev/stdin' /etc/drbd.d/{{volume}}.res <<'END'
            disk { fencing resource-and-stonith; }
            handlers {
                fence-peer          /usr/lib/drbd/crm-fence-peer.sh;
                after-resync-target /usr/lib/drbd/crm-unfence-peer.sh;
            }
        END
        drbdadm adjust {{volume}}
    - on: node1
      run: |
        crm configure load update - <<'END'
        primitive fence stonith:fence_virt \
            params serial_device=/dev/ttyS1 pcmk_host_map="node1:halab_node1;node2:halab_node2" \
            op monitor interval=60s
        property priority-fencing-delay={{delay}}s
        rsc_defaults resource-stickiness={{stickiness}} priority=1
        primitive disk ocf:linbit:drbd params drbd_resource={{volume}} \
            op start timeout=240s interval=0s op promote timeout=90s interval=0s \
            op demote timeout=90s interval=0s op stop timeout=100s interval=0s \
            op monitor interval=59s role=Promoted timeout=20s \
            op monitor interval=61s role=Unpromoted timeout=20s
        clone disk-clone disk meta promotable=true promoted-max=1 clone-max=2 notify=true
        primitive data ocf:heartbeat:Filesystem params device=/dev/drbd0 directory={{directory}} fstype=ext4 \
            op start timeout=60s interval=0s op stop timeout=60s interval=0s \
            op monitor interval=20s timeout=40s
        primitive nfsd ocf:heartbeat:nfsserver params nfsv4_only=true nfs_shared_infodir={{directory}}/nfs \
            op start timeout=120s interval=0s op stop timeout=120s interval=0s \
            op monitor interval=30s timeout=30s
        primitive share ocf:heartbeat:exportfs \
            params directory={{directory}}/{{export}} clientspec={{network}}/{{prefix}} options=rw,sync,no_subtree_check fsid=1 \
            op start timeout=120s interval=0s op stop timeout=120s interval=0s \
            op monitor interval=30s timeout=30s
        primitive vip ocf:heartbeat:IPaddr2 params ip={{address}} cidr_netmask={{prefix}} \
            op monitor interval=20s timeout=20s
        primitive apache ocf:heartbeat:apache params statusurl=http://127.0.0.1/server-status \
            op start timeout=60s interval=0s op stop timeout=60s interval=0s \
            op monitor interval=20s timeout=20s meta migration-threshold={{threshold}}
        group services data nfsd share vip apache
        colocation services-with-disk inf: services disk-clone:Promoted
        order disk-before-services Mandatory: disk-clone:promote services:start
        END
    - &started
      wait-for:
        - resource: *apache-started
  pcs:
    - *quorum-device
    - *prepare-nodes
    - *connected
    - *format
    - *drbd-fencing
    - on: node1
      run: |
        pcs stonith create fence fence_virt serial_device=/dev/ttyS1 \
            pcmk_host_map="node1:halab_node1;node2:halab_node2" \
            op monitor interval=60s
        pcs property set priority-fencing-delay={{delay}}s
        pcs resource defaults update resource-stickiness={{stickiness}} priority=1
    - on: node1
      run: |
        # Work on a copy, so that no resource starts without its constraints.
        cd /run
        pcs cluster cib plan.xml
        pcs -f plan.xml resource create --future disk ocf:linbit:drbd \
            drbd_resource={{volume}} \
            op start timeout=240s op promote timeout=90s \
            op demote timeout=90s op stop timeout=100s \
            op monitor interval=59s role=Promoted timeout=20s \
            op monitor interval=61s role=Unpromoted timeout=20s \
            promotable meta promoted-max=1 clone-max=2 notify=true
        pcs -f plan.xml resource create --future data ocf:heartbeat:Filesystem \
            device=/dev/drbd0 directory={{directory}} fstype=ext4 \
            op start timeout=60s op stop timeout=60s \
            op monitor interval=20s timeout=40s group services
        pcs -f plan.xml resource create --future nfsd ocf:heartbeat:nfsserver \
            nfsv4_only=true nfs_shared_infodir={{directory}}/nfs \
            op start timeout=120s op stop timeout=120s \
            op monitor interval=30s timeout=30s group services
        pcs -f plan.xml resource create --future share ocf:heartbeat:exportfs \
            directory={{directory}}/{{export}} clientspec={{network}}/{{prefix}} \
            options=rw,sync,no_subtree_check fsid=1 \
            op start timeout=120s op stop timeout=120s \
            op monitor interval=30s timeout=30s group services
        pcs -f plan.xml resource create --future vip ocf:heartbeat:IPaddr2 \
            ip={{address}} cidr_netmask={{prefix}} \
            op monitor interval=20s timeout=20s group services
        pcs -f plan.xml resource create --future apache ocf:heartbeat:apache \
            statusurl=http://127.0.0.1/server-status \
            op start timeout=60s op stop timeout=60s \
            op monitor interval=20s timeout=20s \
            meta migration-threshold={{threshold}} group services
        pcs -f plan.xml constraint colocation add services \
            with Promoted disk-clone score=INFINITY
        pcs -f plan.xml constraint order promote disk-clone then start services
        pcs cluster cib-push plan.xml --config
    - *started
mistakes:
  - description: Apache's configuration is in a directory that a reboot empties.
    loses: [page]
    steps:
      - on: nodes
        run: |
          mv /etc/apache2/sites-available/000-default.conf /run/site.conf
          rm /etc/apache2/sites-enabled/000-default.conf
          echo 'IncludeOptional /run/site*.conf' > /etc/apache2/sites-enabled/site.conf
