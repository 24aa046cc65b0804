# "halab help scenarios" explains this file.
format: 1
title: Apache behind a keepalived pair
topology:
  networks: [front]
  machines:
    - { name: lb-prod-01, role: node, memory: 512 }
    - { name: lb-prod-02, role: node, memory: 512 }
    - { name: client, role: client, memory: 320 }
files:
  - { from: keepalived.conf, to: /etc/keepalived/keepalived.conf }
setup:
  - { on: nodes, run: systemctl enable --now apache2 keepalived }
client: { http: "http://{{vip}}/" }
active: { address: "{{vip}}" }
services: [{ unit: apache2 }]
expect: { maxOutageSeconds: 20 }
