format: 1
id: layers
title: Layers
minutes: 10
machines: 2
requires: []
entry: []
tasks:
  - id: first
    title: The first task
    checks: &checks
      - hosts: { name: node2, ip: "{{node2_ip}}", on: nodes }
    hints: [Look.]
  - { id: second, title: The second task, checks: *checks, hints: [Look.] }
drills:
  - id: cut
    title: Pull the plug
    follows: first
    fault: { power-off: node1 }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 60, minSeconds: 0 }
    then: *checks
    after: *checks
takeaways: [Texts have layers.]
manPages: ["hosts(5)"]
