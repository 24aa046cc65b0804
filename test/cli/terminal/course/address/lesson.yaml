format: 1
id: address
title: Nobody has the address
minutes: 10
machines: 2
requires: [names]
entry:
  - hosts: { name: node2, ip: "{{node2_ip}}", on: nodes }
start:
  description: Taking the virtual address away
  steps:
    - { on: nodes, run: "ip address flush to {{vip}}" }
tasks:
  - id: free
    title: See that the virtual address is free
    checks:
      - address: { ip: "{{vip}}", on: nowhere, managed: false }
    hints: [Who answers to it?]
drills:
  - id: cut
    title: Pull the plug
    question: { text: Who answers?, choices: [Nobody, The other node], answer: Nobody }
    fault: { power-off: node1 }
    outage: { ping: "{{vip}}", from: storage, maxSeconds: 60, minSeconds: 0 }
    then:
      - address: { ip: "{{vip}}", on: nowhere, managed: false }
    after:
      - hosts: { name: node2, ip: "{{node2_ip}}", on: nodes }
takeaways: [A virtual address belongs to the cluster.]
manPages: ["ip-address(8)"]
