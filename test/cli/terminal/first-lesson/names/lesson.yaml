format: 1
id: names
title: Names for the machines
minutes: 5
machines: 2
requires: []
entry: []
tasks:
  - id: hosts
    title: Write the names into /etc/hosts
    checks:
      - hosts: { name: node1, ip: "{{node1_ip}}", on: nodes }
      - hosts: { name: node2, ip: "{{node2_ip}}", on: nodes }
    hints:
      - Which file does the resolver read first?
takeaways:
  - A cluster that finds its nodes by **name** needs the names on every node, since a name server may be what fails.
manPages: ["hosts(5)"]
