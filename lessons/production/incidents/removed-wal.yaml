format: 1
title: a standby that missed more WAL than the primary keeps
ticket: stale-reports
level: medium
lesson: postgresql
plant:
  - { on: "{{secondary}}", run: crm_standby --update on }
  - wait-for:
      - command: { description: PostgreSQL has stopped, on: "{{secondary}}", run: "! pgrep -x postgres" }
  - on: "{{primary}}"
    run: |
      # Each round uses a WAL file of 1 MB. The commit keeps the other standby from falling behind.
      for _ in {1..72}; do
          echo 'INSERT INTO orders VALUES (gen_random_uuid()); SELECT pg_switch_wal();'
      done | local-sql
      local-sql <<< CHECKPOINT
  - { on: "{{secondary}}", run: crm_standby --delete }
  - wait-for:
      - { use: postgres-logged, with: { on: "{{secondary}}", text: has already been removed } }
violates: [replication]
hints:
  - Pacemaker tests only whether a standby runs. Query `pg_stat_replication` on the primary, and read `journalctl -t postgres` on the node that is missing.
  - "{{secondary}} asks for a WAL file that the primary has removed, and there is no archive. No setting brings that file back."
  - Stop Pacemaker on {{secondary}}, replace its data directory with a new base backup, and start Pacemaker again.
repair:
  common:
    - { on: "{{secondary}}", run: systemctl stop pacemaker }
    - on: "{{secondary}}"
      run: |
        rm -r ~postgres/data
        sudo -iu postgres pg_basebackup -D data --checkpoint=fast -h {{vip2}} -U replicator
        systemctl start pacemaker
    - wait-for: [{ use: standbys-streaming }]
wrongFixes:
  - description: Raising wal_keep_size after the WAL is gone
    refusedBy: cause
    steps:
      - on: nodes
        run: local-sql <<< "ALTER SYSTEM SET wal_keep_size = '256MB'; SELECT pg_reload_conf()"
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl -t postgres | grep 'already been removed' | tail -n 1
      output: ... requested WAL segment ... has already been removed
    - on: "{{primary}}"
      run: sudo -iu postgres psql -Atc 'SHOW wal_keep_size'
      output: 64MB
  cause: |
    While {{secondary}} was in standby mode for maintenance, the primary wrote more WAL than
    `wal_keep_size`, and a checkpoint removed the oldest files. The server on {{secondary}} started
    again and answered queries, so its monitor succeeded, but it could never catch up. The loss of
    the other standby would have blocked every commit.
  prevention: |
    Alert if `pg_stat_replication` has fewer than two streaming standbys, and check it after each
    maintenance. Size `wal_keep_size` for your longest maintenance, or archive the WAL and give the
    standbys a `restore_command`.
  source: https://www.postgresql.org/docs/17/warm-standby.html#STREAMING-REPLICATION
