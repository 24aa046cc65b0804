# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: postgresql
title: PostgreSQL with streaming replication
minutes: 75
memory: 768
requires: [redundant-links, placement]
entry:
  - fencing: { proven: false }
start:
  description: Installing the replication password and the tools that count lost commits
  steps:
    - on: all
      run: |
        # Debian leaves the server programs out of PATH, and starts the others through a slow wrapper.
        ln -sf /usr/lib/postgresql/17/bin/{initdb,pg_basebackup,pg_controldata,pg_ctl,pg_rewind,psql} /usr/local/bin/
    - on: nodes
      run: |
        {{run create-pgpass.sh}}
        {{install crash-primary}} /usr/local/sbin/crash-primary
        {{install local-sql}} /usr/local/sbin/local-sql
    - on: storage
      run: |
        {{install shop-sql}} /usr/local/bin/shop-sql
        {{install place-orders}} /usr/local/bin/place-orders
        {{install count-orders}} /usr/local/bin/count-orders
        {{install place-orders.service}} /etc/systemd/system/orders.service
tasks:
  - id: replication
    title: Replicate a database to two standbys
    timeout: 90
    checks:
      - use: standbys-streaming
      - command: &settings
          description: Every server can follow a new primary at {{vip2}}, and can be repaired after a crash
          on: nodes
          run: "{{run describe-standby-settings.sh}}"
          matches: The server is ready
      - command:
          description: Every server connects to a primary as the user replicator
          on: nodes
          run: |
            local-sql <<'END'
            SELECT CASE WHEN current_setting('primary_conninfo') ~ '(user\W+|://)replicator\M'
                THEN 'The user is replicator.' ELSE 'primary_conninfo does not name the user replicator.' END
            END
          matches: The user is replicator
      - command: &client
          description: The user shop can read and write the table orders at {{vip2}}
          on: storage
          run: "{{run describe-orders-table.sh}}"
          matches: The table is writable
    hints:
      - Run initdb only on the primary. A standby must be a copy of it, and needs primary_conninfo and the file standby.signal.
      - Add {{vip2}} to node1 by hand, and allow replicator and shop in pg_hba.conf. `journalctl -t postgres` shows why a connection fails.
    undo:
      - description: a connection from node3 to the primary
        on: node3
        run: |
          local-sql <<< "ALTER SYSTEM SET primary_conninfo = 'host={{vip2}} port=1 application_name=node3'; SELECT pg_reload_conf()"
        redo: &reset-connection local-sql <<< "ALTER SYSTEM RESET primary_conninfo; SELECT pg_reload_conf()"
      - description: the TCP keepalives on node1
        on: node1
        run: |
          local-sql <<< "ALTER SYSTEM SET primary_conninfo = 'host={{vip2}} application_name=node1'; SELECT pg_reload_conf()"
        redo: *reset-connection
      - description: enabled keepalives on node1 (keepalives=0 overrides the idle time)
        on: node1
        run: |
          local-sql <<< "ALTER SYSTEM SET primary_conninfo = 'host={{vip2}} keepalives=0 keepalives_idle=10 application_name=node1'; SELECT pg_reload_conf()"
        redo: *reset-connection
      - description: the user replicator on node1 (it would connect as postgres)
        on: node1
        run: |
          local-sql <<< "ALTER SYSTEM SET primary_conninfo = 'host={{vip2}} keepalives_idle=10 application_name=node1'; SELECT pg_reload_conf()"
        redo: *reset-connection

  - id: resource
    title: Let Pacemaker manage the database and its address
    timeout: 180
    checks:
      - promoted: &promoted { agent: "ocf:heartbeat:pgsqlms", meta: { notify: true } }
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip2}}" }, started: once }
      - colocated:
          resource: &address { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip2}}" } }
          with: &database { agent: "ocf:heartbeat:pgsqlms" }
          role: Promoted
      - ordered: { first: *database, then: *address, action: promote, symmetrical: false }
      - command:
          description: The address stops only after the primary is demoted
          on: node1
          run: "{{run check-demote-order.sh}}"
      - command: &scores
          description: Every node has a positive promotion score
          on: node1
          run: "{{run count-promotable-nodes.sh}}"
          matches: 3 of 3
      - unit: { name: corosync, enabled: false, on: nodes }
      - unit: &manual-start { name: pacemaker, enabled: false, on: nodes }
      - fencing: { proven: false }
    hints:
      - You need a promotable clone with notify=true and a monitor for each role, an address, one colocation and two order constraints.
      - Give pgsqlms the parameters bindir and pgdata. Order promote before start, and demote before stop, both with symmetrical=false. Make the second order optional. Disable corosync and pacemaker, but leave them running.
    undo:
      - description: the order of the demotion and the stop
        on: node1
        run: cibadmin --delete --xpath "//rsc_order[@first-action='demote']"
        redo: configuration
      - description: the optional kind of that order
        on: node1
        run: cibadmin --query --xpath "//rsc_order[@first-action='demote']" | sed s/Optional/Mandatory/ | cibadmin --modify --xml-pipe
        redo: configuration

  - id: lost-commits
    title: Crash the primary and count the lost commits
    timeout: 240
    checks:
      - command:
          description: The client has placed orders before and after a failover
          on: storage
          run: count-orders 2>&1 | paste -sd ' '
          matches: Timeline .* Timeline
      - command:
          description: The crash has lost at least one acknowledged order
          on: storage
          run: count-orders 2>&1 | paste -sd ' '
          matches: ', [1-9]\d* lost'
      - unit: { name: orders, active: false, on: storage }
      - unit: *manual-start
    hints:
      - The client must be running before the crash, and until the new primary has acknowledged an order.
      - Start the service orders on storage, and run `sudo crash-primary` on the promoted node. Stop the service when `count-orders` shows two timelines.
      - A clean switchover loses no orders. If none were lost, let the old primary rejoin (after a crash, run pg_rewind first), and crash the new primary while the client runs.
    undo:
      - description: the orders before the failover
        on: storage
        run: sed -i.all '/|1$/d' /var/lib/acknowledged-orders
        redo: &orders-back mv /var/lib/acknowledged-orders{.all,}
      - description: the lost orders (as after a clean switchover)
        on: storage
        run: |
          cp /var/lib/acknowledged-orders{,.all}
          shop-sql <<< 'SELECT id FROM orders' | grep -Ff - /var/lib/acknowledged-orders.all > /var/lib/acknowledged-orders
        redo: *orders-back

  - id: rejoin
    title: Rejoin the old primary as a standby
    timeout: 240
    checks:
      - online: &online { nodes: all, dc: true }
      - promoted: *promoted
      - use: standbys-streaming
      - command: *settings
    hints:
      - The old primary has WAL that the new primary never received. Remove those changes before you start the cluster on that node.
      - Run pg_rewind as postgres. It needs the data directory, and `--source-server` with host={{vip2}}, user and dbname. Then start Pacemaker.
    undo:
      - description: the replay of the WAL on the old primary
        on: node1
        run: local-sql <<< 'SELECT pg_wal_replay_pause()'
        redo: local-sql <<< 'SELECT pg_wal_replay_resume()'

  - id: synchronous
    title: Make each commit wait for one standby
    syllabus: [lpic/applications]
    timeout: 150
    checks:
      - use: replication-synchronous
      - use: shop-commits-synchronous
      - use: standbys-streaming
      - command: *scores
    hints:
      - The setting is synchronous_standby_names. A standby needs it too, or replication is asynchronous again after the next failover.
      - Use `ANY 1` with the names of all three nodes, and reload the configuration on every node.
    undo:
      - &reset-standby-names
        description: the setting on a standby
        on: node1
        run: local-sql <<< 'ALTER SYSTEM RESET synchronous_standby_names; SELECT pg_reload_conf()'
        redo: local-sql <<< "ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (node1, node2, node3)'; SELECT pg_reload_conf()"

  - id: election
    title: Let restarted standbys compare all their WAL
    timeout: 30
    checks:
      - command:
          description: The agent compares the greater of the received and replayed WAL positions
          on: nodes
          run: "{{run check-paf-election.sh}}"
    hints:
      - The agent is a Perl script, and each node has its own copy. Pacemaker reads it again for each action, so nothing needs a restart.
      - Find the line that assigns `'pg_last_wal_receive_lsn()'`. The SQL function `greatest` returns the larger of two positions.
    undo:
      - description: the received position on node3
        on: node3
        run: sed -i 's/greatest(pg_last_wal_receive_lsn(), /greatest(/' /usr/lib/ocf/resource.d/heartbeat/pgsqlms
        redo: sed -i 's/greatest(/&pg_last_wal_receive_lsn(), /' /usr/lib/ocf/resource.d/heartbeat/pgsqlms

  - id: connectivity
    title: Move the database away from a node that clients cannot reach
    timeout: 90
    checks:
      - use: follows-connectivity
        with:
          description: The database is banned where the ping attribute is 0, but not where it is undefined
          agent: "ocf:heartbeat:pgsqlms"
          allowed: node1
      - promoted: *promoted
      - use: standbys-streaming
      - use: replication-synchronous
      - fencing: { proven: false }
      - use: pacemaker/quorum-enforced
    hints:
      - The ping resource from the placement lesson already sets pingd on every node. The rule must apply to the clone, in every role.
      - Give db-clone a rule with the score -INFINITY for `defined pingd and pingd lt 1`.
    undo:
      - description: the exception for an undefined attribute
        on: node1
        run: |
          cibadmin --create --scope constraints --xml-text '<rsc_location id="ban" rsc="db-clone">
              <rule id="ban-rule" score="-INFINITY">
              <expression id="ban-test" attribute="pingd" operation="not_defined"/></rule></rsc_location>'
        redo: configuration
      - description: the ban in every role (it applies only to the Promoted role)
        on: node1
        run: |
          cibadmin --query --xpath "//rsc_location[@rsc='db-clone']" |
              sed 's/<rule /&role="Promoted" /' | cibadmin --modify --xml-pipe
        redo: configuration
      - *reset-standby-names
      - description: fencing and the quorum policy
        on: node1
        run: "{{run disable-fencing-and-quorum.sh}}"
        redo: configuration
drills:
  - id: primary-crash
    title: The primary crashes under synchronous replication
    question:
      text: Which acknowledged orders does the new primary lack this time?
      choices:
        - Those of the last five seconds
        - Only the very last one
        - None of them
      answer: None of them
    active: *address
    fault:
      description: Replication stops for five seconds, and then the primary crashes
      on: "{{active}}"
      run: crash-primary
      undo: "{{run rewind-crashed-primary.sh}}"
    outage:
      # Tests whether an order was acknowledged since the last sample. A new connection for each
      # sample would be too slow under emulation.
      command: |
        if [ ! -d /run/orders ]; then systemctl start orders; : > /run/last-sample; fi
        [ /var/lib/acknowledged-orders -nt /run/last-sample ] && : > /run/last-sample
      from: storage
      maxSeconds: 300
      minSeconds: 15
    timeout: 120
    then:
      - command:
          description: The new primary has every order that the old primary acknowledged
          on: storage
          run: count-orders 2>&1 | tail -n 2 | paste -sd ' '
          matches: ', 0 lost\. Timeline .*, 0 lost'
        proves: data-kept
      - command: *client
    repair:
      - on: storage
        run: systemctl stop orders
    after:
      - online: *online
      - promoted: *promoted
      - use: standbys-streaming
coldStart:
  start:
    - { on: nodes, run: "{{run recover-database.sh}}" }
    - { on: nodes, run: systemctl start pacemaker }
  tasks: [replication, connectivity]
  active: *address
  leave: "{{run hand-over-primary.sh}}"
  client:
    command: echo 'INSERT INTO orders (id) VALUES (gen_random_uuid())' | timeout 20 shop-sql
    from: storage
takeaways:
  - With asynchronous replication, a correct failover loses the commits that no standby had received.
  - Synchronous replication turns that loss into waiting. With two standbys and ANY 1, commits continue when one standby fails.
  - A crashed primary may have WAL that the new primary never received. Rewind it or copy it again before it rejoins.
  - Only the client knows which commits were acknowledged, so measure data loss from the client.
manPages: ["ocf_heartbeat_pgsqlms(7)", "pg_basebackup(1)", "pg_rewind(1)"]
