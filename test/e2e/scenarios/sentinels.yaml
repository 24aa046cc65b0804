format: 1
title: A Redis pair whose three Sentinels run on another machine
topology:
  networks: [lan]
  machines:
    - { name: r1, role: node, memory: 384 }
    - { name: r2, role: node, memory: 384 }
    - { name: client, role: client, memory: 384 }
packages:
  - { on: all, install: [redis-server] }
files:
  - to: /usr/local/sbin/start-redis
    mode: "755"
    content: |
      #!/bin/bash
      # A node that has been off may be stale, so it starts as a replica of the current master.
      until master=$(redis-cli -h client -p 26381 sentinel get-master-addr-by-name main | head -1) &&
        { [ "$master" = {{ip}} ] || timeout 5 redis-cli -h "$master" ping; }; do sleep 3; done
      [ "$master" = {{ip}} ] || role=(--replicaof "$master" 6379)
      exec redis-server --dir /srv --protected-mode no --appendonly yes --appendfsync always "${role[@]}"
  - to: /etc/systemd/system/store.service
    content: |
      [Service]
      ExecStart=/usr/local/sbin/start-redis
      [Install]
      WantedBy=multi-user.target
setup:
  - { on: all, run: systemctl disable --now redis-server }
  - on: client
    run: |
      for port in 26381 26382 26383; do
        cat > /srv/$port.conf <<END
      port $port
      protected-mode no
      sentinel monitor main {{r1_ip}} 6379 2
      sentinel down-after-milliseconds main 8000
      sentinel failover-timeout main 15000
      END
        systemd-run redis-server /srv/$port.conf --sentinel
      done
  - { on: nodes, run: systemctl enable --now store }
client:
  servers: nodes
  write: redis-cli -e -h $server sadd records $record
  read: redis-cli -e -h $server smembers records
  intervalSeconds: 0.5
active: { command: "[[ $(redis-cli role) == master* ]]" }
healthy: |
  [[ $(redis-cli info replication) =~ master_link_status:up|state=online ]]
  [[ $(redis-cli -h client -p 26381 info sentinel) == *sentinel_tilt:0*ok*slaves=1,sentinels=3* ]]
holdSeconds: 15
expect: { maxOutageSeconds: 40, maxRecoverySeconds: 120 }
