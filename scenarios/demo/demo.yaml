# The cluster of "halab demo". This directory keeps it out of the list of built-in scenarios.
format: 1
title: A web page behind a virtual IP address, with Pacemaker and fencing
topology:
  networks: [cluster]
  machines:
    - { name: node1, role: node, memory: 512 }
    - { name: node2, role: node, memory: 512 }
    - { name: client, role: client, memory: 320 }
files:
  - { from: corosync.conf, to: /etc/corosync/corosync.conf }
  # Pacemaker reads this file at its first start, which is much quicker than pcs or crmsh.
  - { from: cib.xml, to: /var/lib/pacemaker/cib/cib.xml, mode: "600" }
setup:
  - on: nodes
    run: |
      echo "Served by $(hostname)" > /var/www/html/index.html
      chown hacluster:haclient /var/lib/pacemaker/cib/cib.xml
      systemctl start corosync pacemaker
client: { http: "http://{{vip}}/", contains: Served by }
active: { address: "{{vip}}" }
expect: { maxOutageSeconds: 90 }
