# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: disaster-recovery
title: Disaster recovery at a second site
minutes: 75
machines: 3
extraMachine: the disaster recovery site
requires: [drbd-fencing]
start:
  description: Restarting the customers and preparing storage as the disaster recovery site
  extends: fencing
  steps:
    - on: nodes
      run: |
        {{install far-line}} /usr/local/sbin/far-line
        {{install write-time}} /usr/local/sbin/write-time
        {{install fire.socket}} /etc/systemd/system/fire.socket
        {{install fire.service}} /etc/systemd/system/fire.service
        systemctl daemon-reload
        systemctl enable --quiet --now fire.socket
    - on: storage
      run: |
        # Wipe what earlier lessons left on the second disk. DRBD will not write metadata over a file system.
        [ -e /etc/drbd.d/far.res ] || wipefs --all --quiet /dev/vdb
        {{install r0-on-storage.res}} /etc/drbd.d/r0.res
        {{run install-keep.sh}}
        systemctl disable --now --quiet apache2.service
entry:
  - membership: { nodes: all, quorate: true }
  - online: { nodes: all, dc: true }
  - use: drbd-promoted
  - ordered: { first: &data { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/data } }, then: { agent: "ocf:heartbeat:apache" } }
tasks:
  - id: half
    title: Prepare the replica at the DR site
    timeout: 30
    checks:
      - command:
          description: Every VM defines the resource far, stacked on r0 and replicated to /dev/vdb on storage with protocol A
          on: all
          run: "{{run check-far-resource.sh}}"
      - command:
          description: far is up on storage, and is connected or waiting for its peer
          on: storage
          run: |
            echo "The connection is $(drbdadm cstate far 2>&1), and the disks are $(drbdadm dstate far 2>&1)."
          matches: "is (WFConnection|Connected|Sync\\w+), and the disks are (Inconsistent|UpToDate)/"
      - unit: { name: drbd, enabled: true, on: storage }
    hints:
      - You need a second DRBD resource file, identical on all three VMs. One side of the resource uses a disk on storage, and the other side uses r0 as its backing device.
      - Copy /etc/drbd.d/far.res from the lesson text, and run `drbdadm create-md` for it on storage. storage has no cluster, so systemd must start DRBD there at boot.
    undo:
      - description: far.res on node2, which could then not run far after a failover
        on: node2
        run: mv /etc/drbd.d/far.res /run/halab-kept
        redo: mv /run/halab-kept /etc/drbd.d/far.res
      - description: the backing device on storage
        on: storage
        run: drbdadm detach far
        redo: drbdadm attach far
      - description: DRBD enabled at boot on storage
        on: storage
        run: systemctl disable --quiet --no-reload drbd
        redo: systemctl enable --quiet --no-reload drbd

  - id: room
    title: Make room for the metadata
    timeout: 60
    checks:
      - command:
          description: The metadata of far follows the file system on /dev/drbd0 and marks the data as valid
          on: one-node
          run: "{{run report-far-metadata.sh}}"
          matches: "says: (UpToDate|Consistent)"
    hints:
      - A mounted ext4 file system can grow but not shrink, so you have to stop the service. r0 stays promoted.
      - Stop the group, check the file system, and shrink it to 250M with resize2fs. Then run create-md with --stacked. The new metadata marks the disk as Inconsistent. To mark the data as valid, add far's IP address to the node, bring far up, and run `primary --force`.
    undo:
      - description: the forced promotion that marks the data as valid
        on: nodes
        run: |
          if drbdadm role r0 | grep -q '^Primary'; then drbdadm --stacked create-md --force far; fi
        redo: |
          if drbdadm role r0 | grep -q '^Primary'; then
              ip address add {{vip2}}/{{prefix}} dev {{device}}
              drbdadm --stacked up far
              drbdadm --stacked primary --force far
              drbdadm --stacked down far
              ip address del {{vip2}}/{{prefix}} dev {{device}}
          fi

  - id: stack
    title: Add the stacked resource to the cluster
    timeout: 240
    checks:
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip2}}" }, started: once, on: one-node, monitor: true }
      - colocated: { resource: &address { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip2}}" } }, with: &disk { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 } }, role: Promoted }
      # The colocated check assumes that a clone runs on every node, but this clone has one instance.
      - command:
          description: far is colocated with its IP address
          on: node1
          run: |
            far="//clone[primitive[.//nvpair[@name='drbd_resource' and @value='far']]]"
            ip="//primitive[.//nvpair[@value='{{vip2}}']]"
            cibadmin --query | xmllint --xpath "string(//rsc_colocation[@rsc=$far/@id and @with-rsc=$ip/@id and contains(@score, 'INFINITY') and not(contains(@score, '-'))]/@id)" - |
                sed 's/^$/No colocation with the score INFINITY/; s/$/ ties it to its address./'
          matches: "^(?!No colocation)\\S+ ties"
      - ordered: { first: *address, then: &far { agent: "ocf:linbit:drbd", with: { drbd_resource: far } } }
      - ordered: { first: *disk, then: *far, action: promote }
      - colocated: { resource: *data, with: *far, role: Promoted }
      - ordered: { first: *far, then: *data, action: promote }
      - command:
          description: When far starts, it waits for the DR site, which may have newer data
          on: node1
          run: |
            seconds=$(cibadmin --query |
                xmllint --xpath "string(//primitive[.//nvpair[@value='far']]//nvpair[@name='wfc_timeout']/@value)" -)
            echo "It waits ${seconds:-by default 5} s."
          matches: waits ([2-9]\d|\d{3,}) s
      - mount: { target: /srv/data, source: /dev/drbd1, on: one-node, managed: true }
      - use: apache-running
      - use: drbd-in-sync
      # The promoted check expects an unpromoted instance on the other node.
      - command:
          description: far has a monitor operation for the Promoted role
          on: node1
          run: |
            far="//primitive[.//nvpair[@name='drbd_resource' and @value='far']]"
            count=$(cibadmin --query --scope resources | xmllint --xpath "count($far/operations/op[@name='monitor']
                [@role='Promoted' or @role='Master'][not(@enabled='false' or @interval='0' or @interval='0s')])" -) || exit
            [ "$count" != 0 ] || { echo "No recurring monitor runs while far is promoted."; exit 1; }
            echo "A recurring monitor runs while far is promoted."
      # The scheduler cannot simulate the promotion of a stacked resource on the other node.
      - failover: { skip: [placement] }
    hints:
      - Follow the diagram. The service depends on far, and far depends on r0 and on its own IP address. These dependencies need both colocation and order constraints.
      - far is a promotable clone like disk, but with only one instance (clone-max=1), because its peer is outside the cluster. wfc_timeout sets how long a start waits for that peer. The file system now uses /dev/drbd1.
    undo:
      - description: the order constraint between far-ip and far
        on: node1
        run: |
          ip=$(cibadmin --query | xmllint --xpath "string(//primitive[.//nvpair[@value='{{vip2}}']]/@id)" -)
          cibadmin --delete-all --force --xpath "//rsc_order[@first='$ip']"
        redo: configuration
      - description: the colocation of far with far-ip
        on: node1
        run: |
          ip=$(cibadmin --query | xmllint --xpath "string(//primitive[.//nvpair[@value='{{vip2}}']]/@id)" -)
          cibadmin --delete-all --force --xpath "//rsc_colocation[@with-rsc='$ip']"
        redo: configuration
      - description: the order constraint that starts the service after far is promoted
        on: node1
        run: |
          far=$(cibadmin --query | xmllint --xpath "string(//clone[primitive[.//nvpair[@value='far']]]/@id)" -)
          cibadmin --delete-all --force --xpath "//rsc_order[@first='$far']"
        redo: configuration
      - description: the monitor of far for the Promoted role
        on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@id='far']/operations/op[@name='monitor' and @role='Promoted']"
        redo: configuration
      - description: the cluster's sole control of Apache (it also starts at boot on node2)
        on: node2
        run: systemctl enable --quiet --no-reload apache2.service
        redo: systemctl disable --quiet --no-reload apache2.service

  - id: distance
    title: Measure the cost of latency
    syllabus: [lpic/drbd-states]
    timeout: 30
    checks:
      - command:
          description: On both nodes, the link to the DR site has added latency
          on: nodes
          run: |
            tc qdisc show dev {{device}} | grep -o 'delay [0-9.]*m\?s' || echo "No delay is set on the link from this node."
          matches: delay (\d{3,}(\.\d+)?ms|\d+(\.\d+)?s)
      - command:
          description: You have measured the write time with protocol C and with protocol A
          on: one-node
          run: |
            of() { awk -v protocol=$1 '$1 == protocol { ms = $2 } END { print ms }' /var/tmp/write-times 2> /dev/null; }
            c=$(of C) a=$(of A)
            echo "Measured here, with C: ${c:-nothing}, with A: ${a:-nothing} (ms)."
            [ -n "$c" ] && [ -n "$a" ] && ((c > a))
      - command: &by-a
          description: far replicates with protocol A
          on: one-node
          run: |
            sed -n 's/^ *1: cs:\(.*\) ro.* \([ABC]\) .*/\1, protocol \2/p' /proc/drbd | grep . || echo "This node is not replicating to the remote site."
          matches: "^(Connected|Ahead|SyncSource), protocol A"
    hints:
      - Add the latency first. Do so on both nodes, since either may be active. Then measure twice on the active node.
      - "`far-line delay 200ms` adds the latency, and `write-time` measures a write. Between the measurements, `drbdadm --stacked net-options --protocol=C far` changes the protocol of the live connection. Change it back to A afterwards."
    undo:
      - description: protocol A
        on: nodes
        run: |
          if findmnt --source /dev/drbd1 --target /srv/data > /dev/null; then drbdadm --stacked net-options --protocol=C far; fi
        redo: |
          if findmnt --source /dev/drbd1 --target /srv/data > /dev/null; then drbdadm --stacked net-options --protocol=A far; fi
      - description: the added latency on node2
        on: node2
        run: far-line
        redo: far-line delay 200ms

  - id: narrow
    title: Keep a congested link from stalling the service
    timeout: 120
    checks:
      - command:
          description: On both nodes, far.res tells DRBD to pull ahead before the send buffer is full
          on: nodes
          run: |
            drbdadm dump far 2>&1 | grep -E 'on-congestion|congestion-fill' | tr -s ' \n' ' ' | grep . || echo "far.res has no congestion settings."
          matches: '^(?=.*on-congestion pull-ahead;)(?=.*congestion-fill [1-9]\d*K;)'
      - command:
          description: The congestion policy is in effect on the active node
          on: one-node
          run: |
            if ! drbdadm --stacked role far > /dev/null 2>&1; then echo "far is not up here."; exit; fi
            drbdsetup show far | grep -o 'on-congestion.*;' | tr -s ' \t' ' ' | grep . || echo "No congestion policy is active, so writes block (the default)."
          matches: pull-ahead
      - use: drbd-in-sync
      - use: apache-running
      - command:
          description: On both nodes, congestion-fill is smaller than the send buffer
          on: nodes
          run: "{{run check-congestion-fill.sh}}"
    hints:
      - The congestion policy in the `net` section sets what DRBD does when the link cannot keep up. By default, writes block.
      - Add `on-congestion pull-ahead` and `congestion-fill 400K` to far.res on every VM. Then apply the change with `drbdadm --stacked adjust far` on the active node.
    undo:
      - description: the congestion policy in the running configuration
        on: nodes
        run: |
          if findmnt --source /dev/drbd1 --target /srv/data > /dev/null; then drbdadm --stacked net-options --on-congestion=block far; fi
        redo: |
          if findmnt --source /dev/drbd1 --target /srv/data > /dev/null; then drbdadm --stacked adjust far; fi
      - description: the congestion policy in far.res on node2
        on: node2
        run: |
          cp /etc/drbd.d/far.res /run/halab-kept
          sed -i /congestion/d /etc/drbd.d/far.res
        redo: cp /run/halab-kept /etc/drbd.d/far.res
      - description: a congestion-fill below the size of the send buffer on node2
        on: node2
        run: |
          {{run edit-file.sh}} /etc/drbd.d/far.res 's/congestion-fill 400K/congestion-fill 4000K/'
        redo: |
          {{run restore-file.sh}} /etc/drbd.d/far.res

  - id: rehearse
    title: Rehearse the failover to the DR site
    syllabus: [lpic/operations]
    timeout: 30
    exercise: true
    checks:
      - command:
          description: storage serves the web page from its replica
          on: storage
          run: &there "{{run check-dr-site-serves.sh}}"
          matches: is served
      - { use: page-served, with: { from: nodes } }
      - use: apache-running
      - use: vip-assigned
    hints:
      - Promote first, then mount, then start the application. While the main site is primary, you can promote the replica only after you disconnect it.
      - On storage, disconnect and promote far, mount /dev/drbd1 on /srv/data, and start apache with the configuration on that file system. Do not add the virtual IP {{vip}}, because the cluster is using it.
    undo:
      - description: apache on storage
        on: storage
        run: |
          apache2ctl -k stop -f /srv/data/apache/apache2.conf
          for _ in {1..30}; do pgrep -x apache2 > /dev/null || break; sleep 1; done
        redo: apache2ctl -k start -f /srv/data/apache/apache2.conf
      - description: a unique virtual IP address (storage has it too)
        on: storage
        run: |
          # No customer may reach the Apache on storage, because the next task discards its data.
          systemctl stop customer
          cat /proc/sys/net/ipv4/conf/all/arp_ignore > /run/halab-kept
          echo 1 > /proc/sys/net/ipv4/conf/all/arp_ignore
          ip address add {{vip}}/32 dev lo scope host
        redo: |
          ip address del {{vip}}/32 dev lo
          cat /run/halab-kept > /proc/sys/net/ipv4/conf/all/arp_ignore
          systemctl start customer

  - id: home
    title: Resume replication, and keep the right data
    timeout: 120
    exercise: true
    checks:
      - use: drbd-in-sync
      - command:
          description: far on storage is connected, Secondary and UpToDate
          on: storage
          run: &copy |
            echo "far is $(drbdadm cstate far 2>&1), $(drbdadm role far 2>&1) and $(drbdadm dstate far 2>&1)."
          matches: &replicating is Connected, Secondary/Primary and UpToDate/UpToDate
      - use: apache-running
      - use: records-kept
      - use: drbd-fencing-policy
      - use: drbd-fencing-handlers
      - fencing: { proven: false }
      - use: quorum-enforced
      - http: { description: storage no longer runs a web server, url: "http://{{storage_ip}}/", from: node1, status: none }
    hints:
      - Both sides have written data since you disconnected them, so DRBD will not reconnect them automatically. Which side has the data that you must keep?
      - The cluster served the customers, so storage must discard its changes. On storage, stop apache, unmount the file system and demote far. Then connect with --discard-my-data.
    undo:
      - description: the connection
        on: storage
        run: drbdadm disconnect far
        redo: drbdadm adjust far
      - description: the end of the test (a web server still runs on storage)
        on: storage
        run: systemctl start apache2.service
        redo: systemctl stop apache2.service
drills:
  - id: no-copy
    title: The DR site loses power
    question:
      text: What happens to the service at the main site?
      choices:
        - It hangs until the DR site is back
        - The cluster stops it to protect the data
        - It keeps running without its replica
      answer: It keeps running without its replica
    fault: { power-off: storage }
    outage: { command: send-record, from: node1, maxSeconds: 30 }
    timeout: 90
    then:
      - command:
          description: The service keeps running, and far waits for its peer
          on: one-node
          run: |
            drbdadm --stacked cstate far 2>&1
          matches: ^WFConnection
      - use: apache-running
      - { use: page-served, with: { from: nodes } }
    after:
      - use: drbd-in-sync
      - command:
          description: The replica is UpToDate again
          on: storage
          run: *copy
          matches: *replicating
  - id: fire
    title: A fire destroys both nodes
    question:
      text: Which acknowledged records are missing at the DR site?
      choices:
        - At most the last few records
        - The records of the last five minutes
        - All records since the initial sync
      answer: At most the last few records
    fault:
      on: storage
      description: Both nodes fail in the same second, and an administrator starts the service at the DR site
      run: "{{run fail-over-to-dr-site.sh}}"
      undo: "{{run stop-dr-site.sh}}"
    outage: { command: "busybox wget -q -T 1 -O /dev/null http://{{vname}}/", from: storage, maxSeconds: 180, minSeconds: 0 }
    timeout: 60
    then:
      - command:
          description: storage serves the web page from its replica
          on: storage
          run: *there
          matches: is served
      - command: &few
          description: At most the last few seconds of records are lost
          on: storage
          run: lost-records
          matches: "^(All acknowledged records are there|Acknowledged, and gone: \\d, )"
    after:
      - membership: { nodes: all, quorate: true }
      - online: { nodes: all, dc: true }
      - use: drbd-in-sync
      - use: apache-running
      - command: *few
      - command:
          description: far on storage is connected, Secondary and UpToDate again
          on: storage
          run: *copy
          matches: *replicating
coldStart:
  tasks: [half, stack, narrow]
  checks:
    - fencing: { proven: false }
    - use: drbd-fencing-policy
  client: { command: "curl -fsS --max-time 3 'http://{{vname}}/keep?1' | grep kept", from: storage }
takeaways:
  - Two nodes in one room are a single site, and no replica is a backup.
  - Protocol C adds the WAN round trip to every write. Protocol A does not, but a disaster loses the writes that are in flight.
  - When the link is congested, writes block. With pull-ahead they continue, but the replica is unusable during the resync that follows.
  - In this design, an administrator promotes the replica after confirming that the main site is down.
manPages: ["drbd.conf-8.4(5)", "drbdadm-8.4(8)", "ocf_linbit_drbd(7)", "tc-netem(8)", "resize2fs(8)"]
