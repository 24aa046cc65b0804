format: 1
title: Apache on DRBD, with Heartbeat and dopd but no fencing
from: { course: heartbeat, lessons: [nfs-and-ipfail, resource-groups] }
setup:
  # The lessons start Heartbeat by hand, so that the learner decides when a node rejoins.
  - { on: nodes, run: systemctl enable heartbeat }
  # The lessons' site is static. This script stores a record, and responds once it is on disk.
  - on: nodes
    run: |
      cat > /usr/lib/cgi-bin/keep <<'END'
      #!/bin/sh
      printf 'Content-Type: text/plain\n\n'
      file=/srv/data/www/records.txt
      echo "$QUERY_STRING" >> $file && sync $file && echo "kept $QUERY_STRING"
      END
      chmod +x /usr/lib/cgi-bin/keep
      echo 'ScriptAlias /keep /usr/lib/cgi-bin/keep' > /etc/apache2/conf-enabled/keep.conf
      a2enmod cgid
      mountpoint --quiet /srv/data || exit 0
      install --mode 644 --owner www-data /dev/null /srv/data/www/records.txt
      systemctl restart apache2
client:
  http: http://{{vip}}/keep?$record
  contains: kept $record
  # A full disk can leave part of a refused record at the start of a line.
  read: curl -fsS -m 20 http://{{vip}}/records.txt | sed -E 's/.*(.{13})$/\1/'
  intervalSeconds: 0.4
active: { address: "{{vip}}" }
services: [{ unit: apache2, port: 80 }]
data: { path: /srv/data, shared: true }
switchover: /usr/share/heartbeat/hb_standby
expect: { maxOutageSeconds: 75 }
# After a split brain, node2 gives up its changes. Heartbeat then starts with DRBD connected.
repair:
  - { on: nodes, run: systemctl stop heartbeat }
  - { on: nodes, run: grep StandAlone /proc/drbd || drbdadm disconnect r0 }
  - { on: node2, run: drbdadm connect --discard-my-data r0 }
  - { on: node1, run: drbdadm connect r0 }
  - { on: nodes, run: until grep UpToDate/UpToDate /proc/drbd; do sleep 1; done }
  - { on: nodes, run: systemctl start heartbeat }
limits:
  - trials: [isolate-active, isolate-standby, pause-active, partition-active]
    findings: [two-active, lost-writes, no-recovery, failback]
    reason: >-
      Without a fence device, a node takes over from a peer that is only silent. The lesson "dopd"
      explains this split brain.
  - trials: [stop-service, freeze-service, block-port-80]
    findings: [outage, no-recovery]
    reason: >-
      Heartbeat does not monitor services. The lesson "monitoring-and-stonith" adds a monitor.
  - trials: [stale-standby]
    findings: [lost-writes, no-recovery]
    reason: >-
      If replication packets are silently dropped, dopd can fail to outdate the secondary. The
      lesson "dopd" explains this.
  - trials: [power-failure, power-off-in-turn, power-failure-stale-standby]
    findings: [no-recovery]
    reason: >-
      DRBD refuses to promote a node that boots alone, and Heartbeat does not try again when the
      peer returns. The lesson "dopd" explains this.
