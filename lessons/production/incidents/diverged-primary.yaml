format: 1
title: a former primary that rejoined without a rewind
ticket: stale-reports
level: medium
lesson: postgresql
plant:
  - on: "{{primary}}"
    run: |
      {{run wait-for-promotion-scores.sh}}
      iptables -I INPUT -i {{device}} -j DROP
      iptables -I OUTPUT -o {{device}} -p tcp -j DROP
  # The demotion and the promotion can each take minutes, so each has its own wait.
  - wait-for:
      - command:
          description: The old primary has been demoted and stopped
          on: "{{primary}}"
          run: pg_controldata ~postgres/data | grep 'shut down in recovery'
  - wait-for:
      - command:
          description: A new primary serves the client
          on: storage
          run: tail -n 1 /var/log/client.log | grep -q ' ok '
  - on: "{{primary}}"
    run: |
      iptables -D INPUT -i {{device}} -j DROP
      iptables -D OUTPUT -o {{device}} -p tcp -j DROP
  - wait-for:
      - { use: postgres-logged, with: { on: "{{primary}}", text: forked off } }
violates: [replication]
hints:
  - Pacemaker tests only whether a standby runs. Read `journalctl -t postgres` on each standby. Which node was the primary before?
  - "{{primary}} was demoted while its network was down. It has WAL that the new primary never received, so it cannot follow the new timeline."
  - Stop Pacemaker on {{primary}}, run pg_rewind there with {{vip2}} as the source server, and start Pacemaker again.
repair:
  common:
    - { on: "{{primary}}", run: systemctl stop pacemaker }
    - on: "{{primary}}"
      run: |
        sudo -iu postgres pg_rewind -D data --source-server='host={{vip2}} user=replicator dbname=postgres'
        systemctl start pacemaker
    - wait-for: [{ use: standbys-streaming }]
wrongFixes:
  - description: Cleaning up the resource
    refusedBy: cause
    steps:
      - { on: "{{primary}}", run: crm_resource --cleanup --resource db-clone }
debrief:
  evidence:
    - on: "{{primary}}"
      run: journalctl -t postgres | grep 'forked off' | tail -n 1
      output: ... new timeline ... forked off current database system timeline ... before current recovery point ...
  cause: |
    {{primary}} was the primary when it lost the network on {{device}}. Corosync continued on the
    second link, so nobody was fenced, and the ping rule moved the database. The last WAL of
    {{primary}}, including its shutdown checkpoint, never reached a standby. When the network
    returned, Pacemaker started the server, which could not follow the new timeline. No acknowledged
    payment was in that WAL, because the commits were synchronous.
  prevention: |
    After an unplanned failover, stop Pacemaker on the old primary before you reconnect it, and rewind
    it. Alert on standbys whose state in `pg_stat_replication` is not `streaming`. A bond for
    {{device}} avoids the failover when one cable fails.
  source: https://www.postgresql.org/docs/17/app-pgrewind.html
