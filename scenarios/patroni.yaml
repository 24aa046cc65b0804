# An example that no lesson builds. etcd and the database trust the lab's network, so add TLS and
# authentication before you use it elsewhere.
format: 1
title: PostgreSQL with synchronous replication, Patroni, etcd and HAProxy
topology:
  networks: [cluster]
  addons: [postgresql]
  machines:
    - { name: db1, role: node, memory: 512 }
    - { name: db2, role: node, memory: 512 }
    - { name: db3, role: node, memory: 512 }
    - { name: client, role: client, memory: 320 }
packages:
  - { on: nodes, install: [patroni, python3-etcd, etcd-server] }
files:
  - { from: etcd.conf, to: /etc/default/etcd }
  - { from: patroni.conf, to: /etc/patroni/config.yml }
  - { from: patroni-haproxy.cfg, to: /etc/haproxy/haproxy.cfg, on: client }
setup:
  # Debian starts each etcd as a cluster of its own.
  - { on: nodes, run: systemctl stop etcd; rm -rf /var/lib/etcd/default }
  - { on: nodes, run: systemctl enable --now etcd patroni }
  - { on: client, run: systemctl enable --now haproxy }
client:
  postgresql: host=127.0.0.1 user=postgres
  intervalSeconds: 0.5
active:
  # psql is too slow for this test. A power failure leaves postmaster.pid, but not the socket.
  command: >-
    cd /var/lib/postgresql/data && [ ! -e standby.signal ] && [ -S /run/postgresql/.s.PGSQL.5432 ] &&
    [[ $(< postmaster.pid) == *ready* ]]
services: [{ process: postgres }, { unit: patroni, port: 8008 }]
# Patroni promotes only a standby that etcd lists as synchronous.
healthy: |
  curl -fsS -m 10 http://localhost:8008/patroni |
    grep -E '"sync_state": "quorum".*"sync_state": "quorum"|"replication_state": "streaming"'
  curl -fsS -m 10 http://localhost:8008/cluster | grep 'quorum_standby.*quorum_standby'
holdSeconds: 40
# A former primary cannot commit without its standbys.
expect: { maxOutageSeconds: 90, maxRecoverySeconds: 300, maxOverlapSeconds: 3 }
trials:
  - id: freeze-with-watchdog
    title: The service is frozen, and Patroni has a watchdog
    steps:
      - { run: chown postgres /dev/watchdog; systemctl restart patroni, on: nodes, seconds: 0 }
      - { revert: all }
      - { fault: freeze-service, process: postgres, on: active }
limits:
  - trials: [freeze-service]
    findings: [two-active, outage]
    reason: >-
      A standby takes over, but nothing stops the frozen primary, so its clients keep waiting. By
      default, Patroni may not open /dev/watchdog. The trial freeze-with-watchdog allows that.
