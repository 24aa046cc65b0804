# A correct cluster, so any finding is a false alarm.
format: 1
title: etcd with three members
topology:
  networks: [lan]
  machines:
    - { name: e1, role: node, memory: 384 }
    - { name: e2, role: node, memory: 384 }
    - { name: e3, role: node, memory: 384 }
    - { name: client, role: client, memory: 320 }
packages:
  - { on: nodes, install: [etcd-server] }
files:
  - to: /etc/default/etcd
    content: |
      ETCD_NAME={{hostname}}
      ETCD_LISTEN_PEER_URLS=http://0.0.0.0:2380
      ETCD_LISTEN_CLIENT_URLS=http://0.0.0.0:2379
      ETCD_INITIAL_ADVERTISE_PEER_URLS=http://{{ip}}:2380
      ETCD_ADVERTISE_CLIENT_URLS=http://{{ip}}:2379
      ETCD_INITIAL_CLUSTER=e1=http://{{e1_ip}}:2380,e2=http://{{e2_ip}}:2380,e3=http://{{e3_ip}}:2380
      ETCD_HEARTBEAT_INTERVAL=500
      ETCD_ELECTION_TIMEOUT=3000
  # etcd exits when its disk is full, and Debian's unit would leave it down.
  - to: /etc/systemd/system/etcd.service.d/restart.conf
    content: "[Service]\nRestart=always\nRestartSec=5\n"
setup:
  # Debian starts each etcd as a cluster of its own.
  - { on: nodes, run: systemctl stop etcd; rm -rf /var/lib/etcd/default; systemctl daemon-reload }
  - { on: nodes, run: systemctl enable --now etcd }
client:
  servers: nodes
  http: http://$server:2379/v3/kv/put
  # Keys are in Base64, which the 13 digits and three letters happen to be.
  body: '{"key": "$recordAAA"}'
  contains: revision
  read: |
    curl -fsS -m 20 http://$server:2379/v3/kv/range -d '{"key": "AA==", "range_end": "AA=="}' |
      grep -oP '"key":"\K\d+'
  intervalSeconds: 0.5
active:
  # The member that considers itself the leader. curl starts too slowly on an emulated VM.
  command: |
    exec 3<> /dev/tcp/127.0.0.1/2379
    printf 'POST /v3/maintenance/status HTTP/1.0\r\nContent-Length: 2\r\n\r\n{}' >&3
    read -r -N 4096 reply <&3
    [[ $reply =~ \"member_id\":\"([0-9]+).*\"leader\":\"([0-9]+) ]] &&
      [ "${BASH_REMATCH[1]}" = "${BASH_REMATCH[2]}" ]
services: [{ unit: etcd, on: nodes, port: 2379 }]
data: { path: /var/lib/etcd }
# A linearizable read succeeds only on a member that has caught up.
healthy: busybox wget -qO- -T 10 --post-data '{"key":"eA=="}' http://127.0.0.1:2379/v3/kv/range
holdSeconds: 10
# A leader that has lost its quorum cannot commit anything.
expect: { maxOutageSeconds: 30, maxRecoverySeconds: 120, maxOverlapSeconds: 30 }
