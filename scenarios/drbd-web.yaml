format: 1
title: Apache on DRBD, with Pacemaker and fencing
from: { course: pacemaker, lessons: [monitor-tuning, drbd-fencing] }
setup:
  # The scenario's client replaces that of the lessons.
  - { on: all, run: systemctl disable --now customer }
client:
  http: http://{{vip}}/keep?$record
  contains: kept $record
  # A full disk can leave part of a refused record at the start of a line.
  read: curl -fsS -m 20 http://{{vip}}/records/all.txt | sed -E 's/.*(.{13})$/\1/'
  intervalSeconds: 0.4
active: { address: "{{vip}}" }
services: [{ process: apache2, port: 80 }]
data: { path: /srv/data, shared: true }
switchover: pcs resource move web
expect: { maxOutageSeconds: 120, maxRecoverySeconds: 300 }
limits:
  - trials: [block-port-80]
    findings: [outage]
    reason: >-
      The monitor connects to localhost, so it does not notice a firewall. The lesson "web-server"
      explains this.
  - trials: [isolate-active]
    findings: [outage]
    reason: >-
      The active node wins the fencing race even if no client can reach it. The lesson "fencing"
      shows this, and the lesson "quorum" solves it.
