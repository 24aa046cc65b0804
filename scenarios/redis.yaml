# An example that no lesson builds. Redis trusts the lab's network, so add authentication before
# you use it elsewhere.
format: 1
title: Redis with Sentinel, an append-only file and WAIT
topology:
  networks: [lan]
  machines:
    - { name: r1, role: node, memory: 384 }
    - { name: r2, role: node, memory: 384 }
    - { name: r3, role: node, memory: 384 }
    - { name: client, role: client, memory: 320 }
packages:
  - { on: nodes, install: [redis-server, redis-sentinel] }
  - { on: client, install: [redis-tools] }
files:
  - { from: redis.conf, to: /etc/redis/redis.conf }
  - { from: sentinel.conf, to: /etc/redis/sentinel.conf }
  - { from: redis-restart.conf, to: /etc/systemd/system/redis-server.service.d/restart.conf }
setup:
  - { on: [r2, r3], run: "echo replicaof {{r1_ip}} 6379 >> /etc/redis/redis.conf" }
  - { on: nodes, run: chown redis /etc/redis/*; systemctl enable redis-server redis-sentinel }
  - { on: nodes, run: systemctl restart redis-server redis-sentinel }
client:
  servers: nodes
  # A write counts only if a replica has confirmed it.
  write: |
    [[ $(redis-cli -h $server <<< "SADD records $record"$'\nWAIT 1 2000') == 1?[12] ]]
  read: redis-cli -e -h $server smembers records
# An old master keeps its role until Sentinel reaches it, but needs a replica to accept writes.
active: { command: "[[ $(redis-cli info replication) == *role:master*good_slaves:[12]* ]]" }
services: [{ unit: redis-server, on: nodes, port: 6379 }, { unit: redis-sentinel, on: nodes }]
data: { path: /var/lib/redis }
# Without the pause, the old master acknowledges writes that the new one does not get.
switchover: redis-cli client pause 10000 write; redis-cli -e -p 26379 sentinel failover main
# A step of the clock puts Sentinel into TILT mode for 30 s, in which it starts no failover.
healthy: |
  [[ $(redis-cli info replication) =~ master_link_status:up|state=online.*state=online ]]
  [[ $(redis-cli -p 26379 info sentinel) == *sentinel_tilt:0*status=ok*slaves=2,sentinels=3* ]]
holdSeconds: 15
expect: { maxOutageSeconds: 40, maxOverlapSeconds: 10 }
limits:
  - trials: [power-failure-stale-standby, power-failure-stale-last-standby]
    findings: [lost-writes]
    reason: >-
      A replica that restarts from an append-only file forgets its replication offset, so Sentinel
      may promote the one that lags.
