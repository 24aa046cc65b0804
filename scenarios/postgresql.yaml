format: 1
title: PostgreSQL with synchronous replication, Pacemaker and PAF
from: { course: production, lessons: [postgresql] }
files:
  - { from: rejoin-postgresql.sh, to: /usr/local/sbin/rejoin-postgresql, mode: "755" }
setup:
  # In the lesson, an administrator repairs the database and starts the cluster after each boot.
  - on: nodes
    run: |
      cat > /etc/systemd/system/rejoin-postgresql.service <<END
      [Service]
      ExecStart=/usr/local/sbin/rejoin-postgresql
      [Install]
      WantedBy=multi-user.target
      END
      systemctl enable rejoin-postgresql
      [ -e ~postgres/data/standby.signal ] ||
        local-sql <<< 'CREATE TABLE halab_records (record bigint); GRANT ALL ON halab_records TO shop'
client: { postgresql: "host={{vip2}} user=shop dbname=postgres", intervalSeconds: 0.5 }
active: { address: "{{vip2}}" }
services: [{ process: postgres, on: nodes, port: 5432 }]
data: { path: /var/lib/postgresql/data }
switchover: pcs resource move db-clone --promoted
healthy: |
  local-sql <<END | grep -x t
  SELECT pg_is_in_recovery() OR count(*) = 2 FROM pg_stat_get_wal_senders() WHERE state = 'streaming'
      AND replay_lsn <= sent_lsn
  END
# The ping resource needs up to 45 seconds to report a lost link.
holdSeconds: 50
expect: { maxOutageSeconds: 240, maxRecoverySeconds: 420 }
trials:
  - id: freeze-with-on-fail-fence
    title: The service is frozen, and its monitor has a short timeout and on-fail=fence
    steps:
      # These values are raised for emulated VMs. PAF suggests interval=15s and timeout=10s.
      - on: active
        run: pcs resource update db op monitor interval=60s timeout=60s role=Promoted on-fail=fence
        seconds: 20
      - { fault: freeze-service, process: postgres, on: active }
limits:
  - trials: [freeze-service]
    findings: [outage]
    reason: >-
      The monitor waits for its whole timeout, which is 300 seconds for emulated VMs. The lesson
      "postgresql" explains this, and the trial freeze-with-on-fail-fence tests its advice.
  - trials: [unplug-active-eth1, partition-active]
    findings: [no-recovery]
    reason: >-
      The database fails over, but the old primary needs pg_rewind before it can replicate again.
      The lesson "postgresql" explains this.
  - trials: [block-port-5432]
    findings: [outage]
    reason: >-
      The monitor connects locally, so it does not notice the blocked port. The lesson "postgresql"
      explains this.
  - trials: [fill-disk-active]
    findings: [outage]
    reason: >-
      The primary crashes and recovers in a loop, and its monitor reports no failure in time. The
      lesson "postgresql" explains this.
  - trials: [fill-disk-standby]
    findings: [no-recovery]
    reason: >-
      The standby crashes and is fenced, and its repair fails while the disk is full. The lesson
      "postgresql" explains this.
  - trials: [power-off-in-turn]
    findings: [no-recovery]
    reason: >-
      The first primary returns before its successor, so the script misses that it needs pg_rewind.
      The lesson "postgresql" explains this.
