format: 1
title: HAProxy on a keepalived pair
from: { course: load-balancing, lessons: [haproxy] }
client: { http: "http://{{vip}}/" }
active: { address: "{{vip}}" }
services: [{ unit: haproxy, on: nodes, port: 80 }]
switchover: systemctl stop keepalived; sleep 5; systemctl start keepalived
holdSeconds: 15
# A request to a back end that has just died waits for "timeout server", which is 30 s.
expect: { maxOutageSeconds: 35 }
trials:
  - id: kill-keepalived
    title: keepalived is killed on the active balancer
    steps:
      - { fault: kill-service, unit: keepalived, on: active }
  - id: idle-connections
    title: Idle connections fill the active balancer
    steps:
      - on: client
        run: |
          ulimit -n 2000
          for _ in {1..1000}; do exec {socket}<> /dev/tcp/{{vip}}/80; done
          sleep 40
limits:
  - trials: [block-port-80]
    findings: [outage]
    reason: >-
      The track script connects to localhost, so it does not notice a firewall. The lesson "haproxy"
      explains this.
