format: 1
title: Apache on DRBD, with Pacemaker and fencing
from: { course: pacemaker, lessons: [monitor-tuning, drbd-fencing] }
setup:
  # The scenario's client replaces that of the lessons.
  - { on: all, run: systemctl disable --now customer }
client:
  http: http://{{vip}}/keep?$record
  contains: kept $record
  read: curl -fsS -m 20 http://{{vip}}/records/all.txt
  intervalSeconds: 0.4
active: { address: "{{vip}}" }
services: [{ process: apache2, port: 80 }]
data: { path: /srv/data, shared: true }
switchover: pcs resource move web
expect: { maxOutageSeconds: 120, maxRecoverySeconds: 300 }
limits:
  - trials: [isolate-active]
    findings: [outage]
    reason: >-
      The active node wins the fencing race even if no client can reach it. The lesson "fencing"
      shows this, and the lesson "quorum" solves it.
