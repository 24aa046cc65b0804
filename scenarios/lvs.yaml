format: 1
title: LVS with direct routing on a keepalived pair
from: { course: load-balancing, lessons: [lvs] }
setup:
  # The scenario's client replaces that of the lesson.
  - { on: client, run: "systemctl stop download@{{vip2}}" }
client: { http: "http://{{vip2}}/" }
active: { address: "{{vip2}}" }
services: [{ unit: keepalived, on: nodes, port: 80 }]
switchover: systemctl stop keepalived; sleep 5; systemctl start keepalived
holdSeconds: 15
expect: { maxOutageSeconds: 30 }
limits:
  - trials: [block-port-80]
    findings: [outage]
    reason: >-
      VRRP does not test the virtual service, so it does not notice a firewall. The lesson "lvs"
      explains this.
  - trials: [freeze-service]
    findings: [two-active]
    reason: >-
      A keepalived that hangs keeps its address while the backup takes over. The lesson "lvs"
      explains this.
