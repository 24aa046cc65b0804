# An example that no lesson builds. The database trusts the lab's network, so add TLS and
# authentication before you use it elsewhere.
format: 1
title: MariaDB with Galera, in which every node accepts writes
topology:
  networks: [lan]
  machines:
    - { name: g1, role: node, memory: 512 }
    - { name: g2, role: node, memory: 512 }
    - { name: g3, role: node, memory: 512 }
    - { name: client, role: client, memory: 320 }
packages:
  - { on: nodes, install: [mariadb-server, galera-4, rsync] }
  - { on: client, install: [mariadb-client-core] }
files:
  - { from: galera.cnf, to: /etc/mysql/mariadb.conf.d/99-galera.cnf }
  - { content: "[client]\nuser=lab\ndatabase=lab\nskip-ssl\n", to: /etc/my.cnf, on: client }
setup:
  - { on: nodes, run: systemctl stop mariadb; systemctl enable mariadb }
  - on: g1
    run: |
      galera_new_cluster
      mariadb -e 'CREATE DATABASE lab; CREATE TABLE lab.records (record bigint PRIMARY KEY);
        CREATE USER lab; GRANT ALL ON lab.* TO lab'
  - { on: g2, run: systemctl start mariadb }
  - { on: g3, run: systemctl start mariadb }
client:
  servers: nodes
  write: mariadb -h $server -e "INSERT INTO records VALUES ($record)"
  read: mariadb -h $server -NBe 'SELECT record FROM records'
  intervalSeconds: 0.5
active: { count: 3 }
services: [{ unit: mariadb, on: nodes }]
data: { path: /var/lib/mysql }
healthy: |
  [[ $(mariadb -NBe "SHOW STATUS LIKE 'wsrep%'") == *comment?Synced*wsrep_cluster_size?3* ]]
holdSeconds: 15
expect: { maxOutageSeconds: 40, maxRecoverySeconds: 240 }
limits:
  - trials: [power-off-in-turn, power-failure-stale-standby, power-failure-stale-last-standby]
    findings: [no-recovery]
    reason: pc.recovery waits until only the members of the last primary component are present.
# Only the stale node has saved a view with three members. Kill its server, which systemd restarts.
repair:
  - { on: nodes, run: "grep -c ^member /var/lib/mysql/gvwstate.dat | grep 2 || pkill -9 mariadbd" }
