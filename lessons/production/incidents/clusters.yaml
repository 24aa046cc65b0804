format: 1
clusters:
  gateway:
    description: |
      node1, node2 and node3 run an order gateway at `http://{{vip}}/` under Pacemaker. The group
      `gateway` has the virtual IP address and HAProxy, which passes each order to an application on
      storage. The cluster must survive the loss of any one node, and must encrypt its own traffic.
      The nodes fence each other with the device `fence`.
    requires: [three-nodes]
    setup:
      - on: storage
        run: |
          {{run install-order-application.sh}}
          install -o www-data -m 644 /dev/null /srv/orders/all.txt
      - on: nodes
        run: |
          {{install gateway-haproxy.cfg}} /etc/haproxy/haproxy.cfg
          sync
      - on: node1
        run: |
          crm configure <<END
          primitive proxy systemd:haproxy op monitor interval=60s timeout=120s
          group gateway vip proxy
          commit
          END
    active: { address: "{{vip}}" }
    client:
      write: |
        [ "$(timeout 20 busybox wget -q -O - "http://{{vip}}/cgi-bin/store?$record")" = "stored $record" ]
      read: timeout 20 busybox wget -q -O - http://{{vip}}/all.txt
    switchover:
      leave: crm_standby --update on
      rejoin: crm_standby --delete
    requirements:
      - &quorum
        id: quorum
        refusal: The cluster ignores quorum, so an isolated node could fence the other two.
        checks:
          - use: pacemaker/quorum-enforced
      - &members
        id: members
        refusal: Not all three nodes are available to run the service.
        checks:
          - online: { nodes: all, dc: true }
          - standby: { nodes: none }
      - id: encryption
        refusal: Corosync no longer encrypts its traffic.
        checks:
          - command:
              description: The running Corosync and corosync.conf both have a cipher
              on: nodes
              run: |
                [[ $(corosync-cmapctl -g totem.crypto_cipher) == *aes* ]] &&
                    grep -E '^\s*crypto_cipher\s*:\s*aes' /etc/corosync/corosync.conf
      - id: resources
        refusal: The cluster does not run and monitor every part of the service.
        checks:
          - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip}}" }, started: once }
          - resource: { agent: "systemd:haproxy", started: once }
      - id: boot
        refusal: A node would not rejoin the cluster after a reboot.
        checks:
          - unit: { name: pacemaker.service, enabled: true, on: nodes }
      - &fencing
        id: fencing
        refusal: The cluster could not fence every node.
        checks:
          - fencing: { proven: false }
      - id: takeover
        refusal: The service would not survive the loss or the reboot of a node.
        checks:
          # The failover check counts only the votes of the running Corosync.
          - command:
              description: With the votes in corosync.conf, any two nodes have a majority
              on: nodes
              run: "{{run check-votes.sh}}"
          - failover: { skip: [standby, client] }
  database:
    description: |
      node1, node2 and node3 run PostgreSQL at {{vip2}}, as the promotable clone `db-clone`. Each
      commit must wait for one of the two standbys, and the database must leave a node that clients
      cannot reach. The data directory is /var/lib/postgresql/data, and the servers log to the journal.
      The user postgres on each node has the password of the database user `replicator`. The cluster
      deliberately does not start at boot.
    requires: [postgresql]
    setup:
      - on: nodes
        run: |
          [ -e ~postgres/data/standby.signal ] ||
              local-sql <<< 'CREATE TABLE IF NOT EXISTS payments (id bigint); GRANT SELECT, INSERT ON payments TO shop'
    active: { address: "{{vip2}}" }
    client:
      write: echo "INSERT INTO payments VALUES ($record)" | timeout 20 shop-sql
      read: echo 'SELECT id FROM payments' | timeout 20 shop-sql
    switchover:
      leave: "{{run hand-over-primary.sh}}"
      rejoin: crm_resource --clear --resource db-clone --node "$HOSTNAME"
    requirements:
      - *quorum
      - *members
      - *fencing
      - id: resources
        refusal: The cluster does not run and monitor the database on every node, with its address.
        checks:
          - promoted: { agent: "ocf:heartbeat:pgsqlms", meta: { notify: true } }
          - { use: pacemaker/vip-running, with: { ip: "{{vip2}}" } }
      - id: synchronous
        refusal: Commits would not wait for exactly one of the two standbys, whichever node is the primary.
        checks:
          - use: replication-synchronous
          - use: shop-commits-synchronous
      - id: connectivity
        refusal: The database no longer has a correct rule for a node that clients cannot reach.
        checks:
          - use: follows-connectivity
            with:
              description: The database is banned where the ping attribute is 0, but not where it is undefined
              agent: "ocf:heartbeat:pgsqlms"
              allowed: node1
      - id: replication
        refusal: The primary does not replicate to both other nodes.
        checks:
          - use: standbys-streaming
  shared-files:
    description: |
      node1, node2 and node3 mount GFS2 at /srv/shared, from a multipath iSCSI disk on storage. On
      every node, the systemd unit `orders` stores orders in that file system. Clients use
      `http://{{vip}}:8080/`. The cluster must fence a node that can no longer write to the file system.
    requires: [gfs2]
    setup:
      - on: nodes
        run: |
          {{run install-order-application.sh}}
          ln -sf /srv/shared/orders.txt /srv/orders/all.txt
          sync -f /
      - on: node1
        run: |
          install -o www-data -m 644 /dev/null /srv/shared/orders.txt
          crm configure <<END
          order vip-after-shared Mandatory: shared-clone vip
          colocation vip-with-shared inf: vip shared-clone
          commit
          END
    active: { address: "{{vip}}" }
    client:
      write: |
        [ "$(timeout 20 busybox wget -q -O - "http://{{vip}}:8080/cgi-bin/store?$record")" = "stored $record" ]
      read: timeout 20 busybox wget -q -O - http://{{vip}}:8080/all.txt
    switchover:
      leave: crm_resource --ban --resource vip --node "$HOSTNAME"
      rejoin: crm_resource --clear --resource vip --node "$HOSTNAME"
    requirements:
      - *members
      - *fencing
      - id: locking
        refusal: DLM is no longer prepared for the loss of a node or of quorum.
        checks:
          - property: { name: no-quorum-policy, is: freeze }
          - use: dlm-stonith-works
      - id: resources
        refusal: The cluster does not run and monitor every part of the service.
        checks:
          - use: pacemaker/vip-running
          - resource: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/shared }, started: on every node }
      - id: storage
        refusal: A node cannot use the shared storage over both paths.
        checks:
          - command: { description: All paths work, on: nodes, run: "{{run check-multipath-maps.sh}}" }
          - command:
              description: Every node can read the orders
              on: nodes
              run: "{{run check-file-readable.sh}} /srv/shared/orders.txt"
      - id: monitor
        refusal: The cluster would not fence a node that cannot write to the file system.
        checks:
          - operation:
              agent: "ocf:heartbeat:Filesystem"
              with: { directory: /srv/shared }
              name: monitor
              interval-at-most: 300
              check-level: 20
              on-fail: fence
