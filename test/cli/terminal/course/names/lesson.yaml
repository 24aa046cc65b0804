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
      - |
        On both nodes:

        ```
        $ echo '{{node2_ip}} node2' | sudo tee -a /etc/hosts
        ```
    solution:
      common:
        - on: nodes
          run: |
            sed -i '/ node[12]$/d' /etc/hosts
            printf '%s\n' '{{node1_ip}} node1' '{{node2_ip}} node2' >> /etc/hosts
takeaways:
  - A cluster that finds its nodes by **name** needs the names on every node, since a name server may be what fails.
manPages: ["hosts(5)"]
