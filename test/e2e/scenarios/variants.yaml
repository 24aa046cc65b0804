# Each variant replaces some text in a correct scenario.

# Published mistakes that only a fault reveals. `trial` must have the `finding`.
mistakes:
  # https://github.com/acassen/keepalived/issues/2599
  weight-without-preemption:
    scenario: balancer
    replace: ["interval 2\n", "interval 2\n          weight -20\n"]
    trial: stop-service
    finding: outage
  # https://github.com/acassen/keepalived/issues/2103
  check-always-succeeds:
    scenario: balancer
    replace: ["exec busybox wget -qO /dev/null http://127.0.0.1:8080/", "pidof haproxy || echo down"]
    trial: stop-service
    finding: outage
  # https://github.com/patroni/patroni/issues/421
  sessions-to-dead-server:
    scenario: balancer
    replace: [" on-marked-down shutdown-sessions", ""]
    trial: power-off-web1
    finding: outage
  # https://github.com/opsnull/follow-me-install-kubernetes-cluster/issues/289
  missing-run-directory:
    scenario: balancer
    replace: ["echo 'd /run/balancer' > /etc/tmpfiles.d/balancer.conf", ""]
    trial: reboot-standby
    finding: no-recovery
  # https://github.com/Seagate/cortx-hare/issues/847
  no-fencing:
    scenario: drbd-web
    replace: ["setup:\n", "setup:\n  - { on: node1, run: crm_attribute --name stonith-enabled --update false }\n"]
    trial: isolate-active
    finding: two-active
  # https://github.com/ClusterLabs/PAF/issues/89
  swapped-plugs:
    scenario: pacemaker
    replace: ["node1:halab_node1;node2:halab_node2", "node1:halab_node2;node2:halab_node1"]
    trial: power-off-active
    finding: outage
  # https://github.com/ClusterLabs/pacemaker/pull/2347
  no-stickiness:
    scenario: pacemaker
    replace: [resource-stickiness=100, resource-stickiness=0]
    trial: power-off-active
    finding: failback
  # Pacemaker Explained, "Moving Resources Due to Connectivity Changes"
  no-connectivity-rule:
    scenario: pacemaker
    replace: ["location connected web rule -inf: defined pingd and pingd lt 1", ""]
    trial: unplug-active-eth1
    finding: outage
  # Pacemaker Explained, "Handling Resource Failure"
  failures-never-expire:
    scenario: pacemaker
    replace: [" failure-timeout=60s", ""]
    trial: kill-service-twice
    finding: outage
  # DRBD 8.4 User's Guide, "Using resource-level fencing in Pacemaker clusters"
  no-drbd-fencing:
    scenario: drbd-web
    replace: ["setup:\n", "setup:\n  - { on: nodes, run: sed -i s/resource-and-stonith/dont-care/ /etc/drbd.d/r0.res && drbdadm adjust r0 }\n"]
    trial: stale-standby
    finding: lost-writes

# Settings that must lengthen one `phase` of a trial by about `seconds`, and no other phase. The
# report must name the `cause`.
delays:
  long-token:
    scenario: pacemaker
    replace: ["token: 5000", "token: 20000"]
    trial: power-off-active
    phase: detection
    # The consensus timeout follows the token timeout, and is 1.2 times as long (corosync.conf(5)).
    seconds: 33
    cause: token=20000ms
  fencing-delay:
    scenario: pacemaker
    replace: [pcmk_host_map, pcmk_delay_base=30s pcmk_host_map]
    trial: power-off-active
    phase: fencing
    seconds: 30
    cause: pcmk_delay_base=30s
  slow-stop:
    scenario: pacemaker
    replace: ["setup:\n", "setup:\n  - on: nodes\n    run: sed -i '1a [ \"$1\" != stop ] || sleep 30' /usr/lib/ocf/resource.d/heartbeat/IPaddr2\n"]
    trial: reboot-active
    phase: stop
    seconds: 30
    cause: vip on node
