format: 1
clusters:
  web:
    description: |
      node1 and node2 run a web shop at `http://{{vname}}/` under Pacemaker. The group `web` has a
      file system on the DRBD resource `r0`, the virtual IP address and Apache. The nodes fence each
      other with the device `fence`, whose plugs are called `halab_node1` and `halab_node2`.
    requires: [drbd-fencing]
    setup:
      - on: all
        run: |
          systemctl stop customer
          rm -rf /etc/systemd/system/{,multi-user.target.wants/}customer.service /var/lib/customer
          rm -f /usr/local/sbin/{customer,send-record} /usr/local/bin/lost-records
          systemctl daemon-reload
    client:
      write: |
        [ "$(timeout 5 busybox wget -q -O - "http://{{vname}}/keep?$record")" = "kept $record" ]
      read: timeout 5 busybox wget -q -O - http://{{vname}}/records/all.txt
    switchover:
      leave: crm_standby --update on
      rejoin: crm_standby --delete
    requirements:
      - id: fencing-enabled
        refusal: Fencing is disabled, so the cluster could start the service on both nodes.
        checks:
          - command:
              description: Fencing is enabled
              on: nowhere
              run: crm_mon --output-as=xml --include=none,options
              matches: stonith-enabled="false"
      - id: quorum
        refusal: The cluster ignores quorum, or no longer waits for both nodes when it starts.
        checks:
          - command:
              description: A partition without quorum does not run resources
              on: nowhere
              run: crm_mon --output-as=xml --include=none,options
              matches: no-quorum-policy="ignore"
          - command:
              description: A node that starts alone waits for its peer
              on: nowhere
              run: grep -E '^\s*(wait_for_all:\s*0|expected_votes:\s*1)\b' /etc/corosync/corosync.conf
      - id: managed
        refusal: The cluster does not manage every resource, so it would not recover the service.
        checks:
          - command:
              description: The cluster manages all resources
              on: nowhere
              run: crm_mon --output-as=xml --inactive | grep -o -m 1 ' managed="false"'
      - id: members
        refusal: Only one node is available to run the service.
        checks:
          # The next check has no result while a node is powered off.
          - command:
              description: No node is offline
              on: nowhere
              run: crm_mon -1 --include=none,nodes | grep -E 'OFFLINE|UNCLEAN'
          - online: { nodes: all, dc: true }
          - standby: { nodes: none }
      - id: replication
        refusal: The data is not replicated to both nodes.
        checks:
          - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - id: resources
        refusal: The cluster does not run and monitor every part of the service.
        checks:
          - promoted: { agent: "ocf:linbit:drbd", with: { drbd_resource: r0 } }
          - resource: { agent: "ocf:heartbeat:Filesystem", started: once }
          - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once }
          - resource: { agent: "ocf:heartbeat:apache", started: once, monitor-at-most: 120 }
          - command:
              description: No operation ignores its failures
              on: nowhere
              run: cibadmin --query --xpath "//configuration//*[@on-fail='ignore' or (@name='on-fail' and @value='ignore')]"
      - id: drbd-fencing
        refusal: DRBD no longer protects its data with resource-level fencing.
        checks:
          - command:
              description: DRBD has a fencing policy and a fence-peer handler
              on: nodes
              run: |
                drbdadm --dry-run attach r0 | grep -q fencing=resource- &&
                    [ -x "$(drbdadm --dry-run fence-peer r0 | grep -oP '/\S*/crm-fence-peer[^\\ ]*')" ]
      - id: placement
        refusal: A constraint ties the service to one node, or bans it from one.
        checks:
          - command:
              description: No constraint bans a resource from a node or ties it to one
              on: nowhere
              run: cibadmin --query --xpath "//rsc_location[@node and contains(@score, 'INFINITY') and not(@rsc=//primitive[@class='stonith']/@id)]"
      - id: fence-device
        refusal: The nodes could not fence each other.
        checks:
          - fencing: { proven: false }
          - failover: { skip: [placement, standby, reboot, client] }
