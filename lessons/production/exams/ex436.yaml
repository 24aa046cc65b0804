format: 1
title: Three-hour exam on the EX436 objectives
minutes: 180
passPercent: 70
requires: [storage-server]
setup:
  - on: node1
    run: |
      # The fence device goes last. Without it, Pacemaker neither stops nor forgets other resources.
      for xpath in "//primitive[@class!='stonith']" "//primitive | //rsc_defaults"; do
          cibadmin --delete-all --force --xpath "$xpath"
          crm_resource --wait --timeout 240
      done
values:
  alias: [webdisk, array1, sitelun]
  vg: [webvg, sitevg, clustervg]
  lv: [pages, content, docroot]
  size: ["200", "240", "320"]
  journals: ["4", "5"]
  journal_size: ["8", "12"]
  address: ["{{vip}}", "{{vip2}}"]
  preferred: [node1, node2]
  banner: [open-for-business, all-systems-normal, welcome-aboard]
  log: [membership, totem, cluster]
intro: |
  node1, node2 and node3 form the cluster `production`, which starts at boot. It has no resources
  and no fence device. The VM `storage` is an iSCSI target and acts as a client. It needs no changes.

  All software is installed. pcsd is not running, and the nodes cannot log in to each other with SSH.
  You may use any tool and the man pages. The cluster must monitor every resource that you create.
  The default operation timeout of 120 seconds suits slow VMs. Pacemaker's own default is 20.
objectives:
  - title: Configure fencing
    lesson: three-nodes
    syllabus: [ex436/fencing]
    text: |
      The cluster must be able to fence each node. Use the agent `fence_virt` on the serial port
      `/dev/ttyS1`. The hypervisor knows the nodes as `halab_node1`, `halab_node2` and `halab_node3`.
    criteria:
      - id: fencing
        description: Fencing is enabled, and the device can fence each node.
        points: 10
        checks:
          - fencing: { proven: false }
          - failover: { skip: [placement, standby, reboot, client] }
  - title: Configure logging
    lesson: operations
    syllabus: [ex436/logging]
    text: On every node, Corosync must log to `/var/log/corosync/{{log}}.log`, and still to syslog.
    criteria:
      - id: logging
        description: Corosync logs to the required file and to syslog.
        points: 6
        checks:
          - command:
              description: Corosync has the log file open, and to_syslog is on
              on: nodes
              run: |
                log=/var/log/corosync/{{log}}.log
                for descriptor in /proc/"$(pidof -s corosync)"/fd/*; do [[ $descriptor -ef $log ]] && open=yes; done
                [[ -n $open && -s $log ]] || { echo "Corosync does not write to $log."; exit 1; }
                ! corosync-cmapctl logging.to_syslog | grep '= no'
  - title: Configure monitoring
    lesson: operations
    syllabus: [ex436/monitoring]
    text: |
      Configure a Pacemaker alert whose recipient is `/var/log/cluster-events.log`. Its agent must
      append the cluster's events to that file. Every node must have delivered at least one event.
    criteria:
      - id: alerts
        description: Every node delivers alerts to the required file.
        points: 8
        checks:
          - command:
              description: An alert has the required recipient
              on: node3
              run: |
                {{run pacemaker/find-in-cib.sh}} "//alert/recipient[@value='/var/log/cluster-events.log']" \
                    "No alert has the recipient /var/log/cluster-events.log."
          - command:
              description: The alert agent has written to the file, and still can
              on: nodes
              run: |
                fail() { echo "$1"; exit 1; }
                log=/var/log/cluster-events.log
                [ -s $log ] || fail "$log is missing or empty."
                setpriv --reuid=hacluster --regid=haclient --init-groups test -w $log || fail "hacluster cannot write to $log."
                grep -qs "Sending .* alert via .* to $log" /var/log/pacemaker/pacemaker.log ||
                    fail "pacemaker.log shows no alert for this recipient."
  - title: Configure the iSCSI initiators
    lesson: multipath
    syllabus: [ex436/iscsi]
    text: |
      Every node must log in to the target `iqn.2026-11.test.halab:san` at both {{storage_ip}} and
      {{storage_backup_ip}}. node1 must use the initiator name `iqn.2026-11.test.halab:node1`, and the
      other nodes their corresponding names.
    criteria:
      - id: iscsi
        description: Every node logs in to both portals with its own name.
        points: 8
        checks:
          - command:
              description: The node sees LUN 1 at both portals
              on: nodes
              run: "{{run check-luns.sh}} 1"
          - use: own-initiator-name
  - title: Configure multipath
    lesson: multipath
    syllabus: [ex436/multipath]
    text: On every node, multipathd must combine both paths to LUN 1 into `/dev/mapper/{{alias}}`.
    criteria:
      - id: multipath
        description: The multipath device has the required name and both paths.
        points: 8
        checks:
          - command:
              description: "{{alias}} has a working path to LUN 1 at each portal"
              on: nodes
              run: |
                [ -b /dev/mapper/{{alias}} ] || { echo "/dev/mapper/{{alias}} does not exist."; exit 1; }
                paths=$(multipathd show paths raw format '<%m %d %t>') || exit 1
                for portal in {{storage_ip}} {{storage_backup_ip}}; do
                    disk=$(readlink /dev/disk/by-path/ip-$portal:*-lun-1)
                    [[ $paths == *"<{{alias}} ${disk##*/} active>"* ]] ||
                        { echo "{{alias}} has no working path to LUN 1 at $portal."; exit 1; }
                done
  - title: Create a shared volume
    lesson: gfs2
    syllabus: [ex436/shared-vg, ex436/shared-lv]
    text: |
      The cluster must run DLM and then lvmlockd on every node. A node without quorum must freeze its
      resources. DLM must wait for fencing, and `dlm_stonith` must work, which it does not as Debian
      ships it.

      Create the shared volume group `{{vg}}` on the multipath device, with a logical volume `{{lv}}`
      of {{size}} MiB. The cluster must activate the volume on every node, after lvmlockd.
    criteria:
      - id: locking
        description: The cluster runs DLM and then lvmlockd on every node.
        points: 6
        checks:
          - resource: { agent: "ocf:pacemaker:controld", started: on every node }
          - resource: { agent: "ocf:heartbeat:lvmlockd", started: on every node }
          - ordered:
              first: { agent: "ocf:pacemaker:controld" }
              then: &lvmlockd { agent: "ocf:heartbeat:lvmlockd" }
      - id: dlm-recovery
        description: DLM is prepared for the loss of a node or of quorum.
        points: 4
        checks:
          - property: { name: no-quorum-policy, is: freeze }
          - command:
              description: DLM waits for fencing
              on: nodes
              run: |
                [[ $(dlm_tool dump_config) == *enable_fencing=1* ]] || { echo "dlm_controld is not running with fencing enabled."; exit 1; }
          - use: dlm-stonith-works
      - id: volume
        description: The cluster activates the required volume on every node, with a shared lock.
        points: 10
        checks:
          - resource: { agent: "ocf:heartbeat:LVM-activate", with: { vgname: "{{vg}}" }, started: on every node }
          - ordered:
              first: *lvmlockd
              then: &volume { agent: "ocf:heartbeat:LVM-activate", with: { vgname: "{{vg}}" } }
          - command:
              description: "{{vg}}/{{lv}} is on the multipath device, and has a shared lock"
              on: node3
              run: "{{run check-shared-volume.sh}} {{vg}}/{{lv}} {{alias}}"
          - command:
              description: The volume has {{size}} MiB
              on: node2
              run: "{{run describe-volume-size.sh}} {{vg}}/{{lv}}"
              matches: has {{size}} MiB
  - title: Create a GFS2 file system
    lesson: gfs2
    syllabus: [ex436/gfs2]
    text: |
      Create GFS2 on the whole volume, with {{journals}} journals of {{journal_size}} MiB. The cluster
      must mount it at `/var/www/html` on every node, after it has activated the volume. Mount it so
      that reads never update access times.
    criteria:
      - id: mount
        description: The cluster mounts GFS2 on every node, with DLM and without access times.
        points: 8
        checks:
          - resource: { agent: "ocf:heartbeat:Filesystem", with: { directory: /var/www/html }, started: on every node }
          - mount: { target: /var/www/html, source: "/dev/mapper/{{vg}}-{{lv}}", type: gfs2, options: [rw, noatime], on: nodes }
          - ordered:
              first: *volume
              then: &filesystem { agent: "ocf:heartbeat:Filesystem", with: { directory: /var/www/html } }
          - command:
              description: The file system uses DLM
              on: nodes
              run: "{{run check-gfs2-locking.sh}} /var/www/html"
      - id: layout
        description: The file system has the required size and journals.
        points: 6
        checks:
          - command:
              description: The file system has {{size}} MiB and {{journals}} journals of {{journal_size}} MiB
              on: node1
              run: |
                read -ra words < <({{run describe-gfs2-layout.sh}} /var/www/html)
                echo "${words[*]}"
                # The second word is the size, and six words precede the journals.
                [ "${words[0]}" = Size: ] && ((words[1] > {{size}} - 8 && words[1] <= {{size}} && ${#words[@]} - 6 == {{journals}}))
              matches: 'Journals in MiB:( {{journal_size}})+\.'
  - title: Run a web server on the shared storage
    lesson: gfs2
    syllabus: [ex436/shared-storage, ex436/failover]
    text: |
      `http://{{address}}/` must return `index.html` from the GFS2 file system, with the text
      `{{banner}}`. Use the agents `ocf:heartbeat:IPaddr2` and `ocf:heartbeat:apache`. Apache must run
      on one node. It must start after the address and the file system, and only where both are
      active. The page must come back by itself if that node loses power.
    criteria:
      - id: web
        description: Apache depends on the address and on the shared file system, which has the page.
        points: 6
        checks:
          - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{address}}" }, started: once }
          - ordered:
              first: &address { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{address}}" } }
              then: &apache { agent: "ocf:heartbeat:apache" }
          - ordered: { first: *filesystem, then: *apache }
          - colocated: { resource: *apache, with: *address }
          - colocated: { resource: *apache, with: *filesystem }
          - command:
              description: index.html is on GFS2 and has the required text
              on: node3
              run: |
                page=/var/www/html/index.html
                [[ $(stat --file-system --format %T $page 2>&1) == *gfs2 ]] || { echo "$page is not a file on GFS2."; exit 1; }
                [[ $(cat $page 2>&1) == *{{banner}}* ]] || { echo "$page does not have the text."; exit 1; }
      - id: failover
        description: A client gets the page, also after {{preferred}} has lost power.
        points: 10
        survivesCrash: ["{{preferred}}"]
        checks:
          - resource: { agent: "ocf:heartbeat:apache", started: once }
          - http: { url: "http://{{address}}/", from: storage, contains: "{{banner}}" }
  - title: Place the web server
    lesson: placement
    syllabus: [ex436/preferred-node, ex436/constraints]
    text: |
      Use location constraints that name the nodes. The web server must run on {{preferred}} whenever
      that node is available. It must never run on node3, even if no other node can run it.
    criteria:
      - id: preferred
        description: The web server prefers {{preferred}}, and runs there.
        points: 5
        checks:
          - resource: { agent: "ocf:heartbeat:apache", started: once, on: "{{preferred}}" }
          - command:
              description: A location constraint prefers {{preferred}}
              on: node2
              run: |
                node={{preferred}} score="@score > 0 or @score='INFINITY' or @score='+INFINITY'"
                web="//primitive[@type='apache' or .//nvpair/@value='{{address}}']/ancestor-or-self::*/@id"
                {{run pacemaker/find-in-cib.sh}} "//rsc_location[(@rsc | .//resource_ref/@id) = $web]/descendant-or-self::*[$score]
                    [@node='$node' or expression[@attribute='#uname' and @operation='eq']/@value='$node']" \
                    "No location constraint gives the web server a positive score on $node."
      - id: banned
        description: The web server can never run on node3.
        points: 5
        checks:
          - command:
              description: A location constraint bans the web server from node3
              on: node2
              run: |
                node=node3 score="@score <= -1000000 or @score='-INFINITY'"
                web="//primitive[@type='apache' or .//nvpair/@value='{{address}}']/ancestor-or-self::*/@id"
                {{run pacemaker/find-in-cib.sh}} "//rsc_location[(@rsc | .//resource_ref/@id) = $web]/descendant-or-self::*[$score]
                    [@node='$node' or expression[@attribute='#uname' and @operation='eq']/@value='$node']" \
                    "No location constraint gives the web server the score -INFINITY on $node."
incidents: []
solution:
  pcs:
    - &prepare-nodes
      on: nodes
      run: |
        sed -i 's|/corosync.log|/{{log}}.log|' /etc/corosync/corosync.conf
        install /usr/share/pacemaker/alerts/alert_file.sh.sample /usr/local/bin/alert_file.sh
        install -m 644 -o hacluster /dev/null /var/log/cluster-events.log
        # Debian's dlm_stonith loads this library under an older name.
        library=$(ls /usr/lib/*/libstonithd.so.56)
        ln -s "$library" "${library%.56}.26"
        sed -i 's/# use_lvmlockd = 0/use_lvmlockd = 1/' /etc/lvm/lvm.conf

        echo "InitiatorName=iqn.2026-11.test.halab:$HOSTNAME" > /etc/iscsi/initiatorname.iscsi
        systemctl restart iscsid
        iscsiadm --mode discovery --type sendtargets --portal {{storage_ip}}
        iscsiadm --mode node --op update --name node.startup --value automatic
        systemctl enable --quiet iscsid open-iscsi multipathd
        systemctl restart open-iscsi
        lun=/dev/disk/by-path/ip-{{storage_ip}}:3260-iscsi-iqn.2026-11.test.halab:san-lun-1
        udevadm wait --timeout=120 $lun
        cat > /etc/multipath.conf <<END
        defaults {
            find_multipaths on
        }
        multipaths {
            multipath {
                wwid $(/lib/udev/scsi_id -g $lun)
                alias {{alias}}
            }
        }
        END
        systemctl restart multipathd
        udevadm wait --timeout=120 /dev/mapper/{{alias}}
    - on: node1
      run: |
        cd /run
        pcs property set no-quorum-policy=freeze
        pcs alert create id=events path=/usr/local/bin/alert_file.sh
        pcs alert recipient add events value=/var/log/cluster-events.log
        pcs stonith create fence fence_virt serial_device=/dev/ttyS1 \
            pcmk_host_map="node1:halab_node1;node2:halab_node2;node3:halab_node3" op monitor interval=600s
        pcs cluster cib locking.xml
        pcs -f locking.xml resource create --future dlm \
            ocf:pacemaker:controld \
            op monitor interval=60s timeout=120s on-fail=fence group locking
        pcs -f locking.xml resource create --future lvmlockd \
            ocf:heartbeat:lvmlockd \
            op monitor interval=60s timeout=120s on-fail=fence group locking
        pcs -f locking.xml resource clone locking meta interleave=true
        pcs cluster cib-push locking.xml --config
    - &format
      on: node1
      run: |
        crm_resource --wait --timeout 240
        vgcreate --shared {{vg}} /dev/mapper/{{alias}}
        lvcreate --activate sy --size {{size}}M --name {{lv}} {{vg}}
        mkfs.gfs2 -q -O -t production:web -j {{journals}} -J {{journal_size}} /dev/{{vg}}/{{lv}}
    - on: node1
      run: |
        cd /run
        pcs cluster cib web.xml
        pcs -f web.xml resource create --future volume ocf:heartbeat:LVM-activate vgname={{vg}} lvname={{lv}} \
            vg_access_mode=lvmlockd activation_mode=shared --no-default-ops group shared
        pcs -f web.xml resource create --future files ocf:heartbeat:Filesystem device=/dev/{{vg}}/{{lv}} \
            directory=/var/www/html fstype=gfs2 options=noatime --no-default-ops op monitor interval=60s group shared
        pcs -f web.xml resource clone shared meta interleave=true
        pcs -f web.xml resource create --future address ocf:heartbeat:IPaddr2 ip={{address}} cidr_netmask={{prefix}} \
            --no-default-ops op monitor interval=60s group web
        pcs -f web.xml resource create --future apache ocf:heartbeat:apache statusurl=http://127.0.0.1/server-status \
            --no-default-ops op monitor interval=60s group web
        pcs -f web.xml constraint order set locking-clone shared-clone web
        pcs -f web.xml constraint colocation add shared-clone with locking-clone
        pcs -f web.xml constraint colocation add web with shared-clone
        pcs -f web.xml constraint location web prefers {{preferred}}=500
        pcs -f web.xml constraint location web avoids node3
        pcs cluster cib-push web.xml --config
    - &write-page
      on: node1
      run: |
        crm_resource --wait --timeout 240
        mountpoint /var/www/html
        echo '{{banner}}' > /var/www/html/index.html
        sync
  crmsh:
    - *prepare-nodes
    - on: node1
      run: |
        crm configure <<END
        property no-quorum-policy=freeze
        alert events /usr/local/bin/alert_file.sh to /var/log/cluster-events.log
        primitive fence stonith:fence_virt \
            params serial_device=/dev/ttyS1 pcmk_host_map="node1:halab_node1;node2:halab_node2;node3:halab_node3" \
            op monitor interval=600s timeout=120s
        primitive dlm ocf:pacemaker:controld op monitor interval=60s timeout=120s on-fail=fence
        primitive lvmlockd ocf:heartbeat:lvmlockd op monitor interval=60s timeout=120s on-fail=fence
        group locking dlm lvmlockd
        clone locking-clone locking meta interleave=true
        commit
        END
    - *format
    - on: node1
      run: |
        crm configure <<END
        primitive volume ocf:heartbeat:LVM-activate \
            params vgname={{vg}} lvname={{lv}} vg_access_mode=lvmlockd activation_mode=shared \
            op monitor interval=60s timeout=120s op start timeout=180s
        primitive files ocf:heartbeat:Filesystem \
            params device=/dev/{{vg}}/{{lv}} directory=/var/www/html fstype=gfs2 options=noatime \
            op monitor interval=60s timeout=120s op start timeout=120s op stop timeout=120s
        group shared volume files
        clone shared-clone shared meta interleave=true
        primitive address ocf:heartbeat:IPaddr2 params ip={{address}} cidr_netmask={{prefix}} \
            op monitor interval=60s timeout=120s op start timeout=120s op stop timeout=120s
        primitive apache ocf:heartbeat:apache params statusurl=http://127.0.0.1/server-status \
            op monitor interval=60s timeout=120s op start timeout=120s op stop timeout=120s
        group web address apache
        order start-order Mandatory: locking-clone shared-clone web
        colocation shared-with-locking inf: shared-clone locking-clone
        colocation web-with-shared inf: web shared-clone
        location web-prefers web 500: {{preferred}}
        location web-avoids web -inf: node3
        commit
        END
    - *write-page
mistakes:
  - description: The page and an alert file are for root only, and the ban is finite.
    loses: [failover, alerts, banned]
    steps:
      - on: node1
        run: |
          chmod 600 /var/www/html/index.html
          chown root /var/log/cluster-events.log
          cibadmin --query --xpath "//rsc_location[@node='node3']" | sed 's/"-INFINITY"/"-1000"/' |
              cibadmin --modify --scope constraints --xml-pipe
          sync
