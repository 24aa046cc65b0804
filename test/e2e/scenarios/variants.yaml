# Each variant changes the configuration of a correct scenario, and then runs one default trial.

# Published mistakes that only a fault reveals. `trial` must have the `finding`.
mistakes:
  # https://github.com/acassen/keepalived/issues/2599
  weight-without-preemption:
    scenario: balancer
    change:
      on: nodes
      run: sed -i '/interval 2/a weight -20' /etc/keepalived/keepalived.conf; systemctl reload keepalived
    trial: stop-service
    finding: outage
  # https://github.com/acassen/keepalived/issues/2103
  check-always-succeeds:
    scenario: balancer
    change:
      on: nodes
      run: sed -i '/^exec/c pidof haproxy || echo down' /etc/keepalived/check
    trial: stop-service
    finding: outage
  # https://github.com/patroni/patroni/issues/421
  sessions-to-dead-server:
    scenario: balancer
    change:
      on: nodes
      run: sed -i 's/on-marked-down.*//' /etc/haproxy/haproxy.cfg; systemctl restart haproxy
    trial: power-off-web1
    finding: outage
  # https://github.com/opsnull/follow-me-install-kubernetes-cluster/issues/289
  missing-run-directory:
    scenario: balancer
    change:
      on: nodes
      run: rm /etc/tmpfiles.d/balancer.conf
    trial: reboot-standby
    finding: no-recovery
  # https://github.com/Seagate/cortx-hare/issues/847
  no-fencing:
    scenario: drbd-web
    change:
      on: nodes
      run: |
        crm_attribute --name stonith-enabled --update false
        sed -i s/resource-and-stonith/dont-care/ /etc/drbd.d/r0.res; drbdadm adjust r0
    trial: isolate-active
    finding: two-active
  # https://github.com/ClusterLabs/PAF/issues/89
  swapped-plugs:
    scenario: pacemaker
    change:
      on: node1
      run: crm_resource -r fence -p pcmk_host_map -v 'node1:halab_node2;node2:halab_node1'
    trial: power-off-active
    finding: outage
  # https://github.com/ClusterLabs/pacemaker/pull/2347
  no-stickiness:
    scenario: pacemaker
    change:
      on: node1
      run: crm_attribute --type rsc_defaults --name resource-stickiness --update 0
    trial: power-off-active
    finding: failback
  # Pacemaker Explained, "Moving Resources Due to Connectivity Changes"
  no-connectivity-rule:
    scenario: pacemaker
    change:
      on: node1
      run: cibadmin --delete --xpath "//rsc_location[@id='connected']"
    trial: unplug-active-eth1
    finding: outage
  # Pacemaker Explained, "Handling Resource Failure"
  failures-never-expire:
    scenario: pacemaker
    change:
      on: node1
      run: crm_resource -r apache --meta --delete-parameter failure-timeout
    trial: kill-service-twice
    finding: outage
  # DRBD 8.4 User's Guide, "Using resource-level fencing in Pacemaker clusters"
  no-drbd-fencing:
    scenario: drbd-web
    change:
      on: nodes
      run: sed -i s/resource-and-stonith/dont-care/ /etc/drbd.d/r0.res; drbdadm adjust r0
    trial: stale-standby
    finding: lost-writes
  # Pacemaker Explained, "Fencing": two nodes with separate devices can fence each other.
  no-fencing-delay:
    scenario: pair
    change:
      on: a
      run: crm_attribute --name priority-fencing-delay --delete
    trial: fence-race
    finding: fencing
  # Pacemaker Explained, "Fencing": a device must not share the power of its target.
  only-a-bmc:
    scenario: pair
    change:
      on: a
      run: cibadmin --delete-all --force --xpath "//fencing-level[@devices='pdu']"
    trial: power-off-with-bmc
    finding: outage
  # https://github.com/centreon/centreon-documentation/pull/871
  switchover-leaves-ban:
    scenario: pair
    change:
      on: nodes
      run: sed -i /--clear/d /usr/local/sbin/switch-over
    trial: switchover-then-power-off
    finding: outage
  # https://github.com/ClusterLabs/resource-agents/issues/835
  # Debian 13's nfsserver agent checks rpc.mountd, so the change removes that check.
  mountd-not-monitored:
    scenario: pair
    change:
      on: nodes
      run: sed -i '/ps axww.*pc.mountd/c true' /usr/lib/ocf/resource.d/heartbeat/nfsserver
    trial: kill-service
    finding: outage
  # https://github.com/patroni/patroni/issues/2263
  proxy-asks-only-patroni:
    scenario: patroni
    change:
      on: client
      run: sed -i /use_backend/d /etc/haproxy/haproxy.cfg; systemctl restart haproxy
    trial: block-port-8008
    finding: outage
  # https://github.com/mariadb-corporation/mysql-wsrep/issues/281
  binary-log-waits-for-space:
    scenario: galera
    change:
      on: standby
      run: printf 'log_bin\nlog_slave_updates\n' >> /etc/mysql/mariadb.conf.d/99-galera.cnf; systemctl restart mariadb
    trial: fill-disk-standby
    finding: outage
  # https://github.com/redis/redis/issues/12570
  stale-master-returns-first:
    scenario: sentinels
    change:
      on: nodes
      run: sed -i '/^until/,/role=/d' /usr/local/sbin/start-redis; sync
    trial: power-off-in-turn
    finding: lost-writes

# Settings that must lengthen one `phase` of a trial by about `seconds`, and no other phase. The
# report must name the `cause`.
delays:
  long-token:
    scenario: pacemaker
    change:
      on: nodes
      run: sed -i /token:/s/5000/20000/ /etc/corosync/corosync.conf; sleep 3; corosync-cfgtool -R
    trial: power-off-active
    phase: detection
    # The consensus timeout follows the token timeout, and is 1.2 times as long (corosync.conf(5)).
    seconds: 33
    cause: token=20000ms
  fencing-delay:
    scenario: pacemaker
    change:
      on: node1
      run: crm_resource -r fence -p pcmk_delay_base -v 30s
    trial: power-off-active
    phase: fencing
    seconds: 30
    cause: pcmk_delay_base=30s
  slow-stop:
    scenario: pacemaker
    change:
      on: nodes
      run: sed -i '1a [ "$1" != stop ] || sleep 30' /usr/lib/ocf/resource.d/heartbeat/IPaddr2
    trial: reboot-active
    phase: stop
    seconds: 30
    cause: vip on node
