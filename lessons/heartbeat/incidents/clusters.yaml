format: 1
clusters:
  web:
    description: |
      node1 and node2 run a web shop at `http://{{vname}}/` under classic Heartbeat. One line in
      /etc/ha.d/haresources has the DRBD resource `r0`, its file system, the virtual IP address and
      Apache. A second line has a print server. The cluster has no fence device.
    requires: [resource-groups]
    setup:
      - on: nodes
        run: "{{run install-shop.sh}}"
    client:
      write: |
        [ "$(timeout 20 busybox wget -q -O - "http://{{vname}}/keep?$record")" = "kept $record" ]
      read: timeout 20 busybox wget -q -O - http://{{vname}}/records/all.txt
    switchover:
      leave: /usr/share/heartbeat/hb_standby
    requirements:
      - id: members
        refusal: Only one node is available to run the service.
        checks:
          - heartbeat-members: { nodes: all }
      - id: replication
        refusal: The data is not replicated to both nodes.
        checks:
          - drbd: { connected: true, disk: UpToDate, primary: one-node }
      - id: resources
        refusal: Heartbeat does not run every part of the service.
        checks:
          - address: { ip: "{{vip}}", on: one-node, managed: true }
          - unit: { name: apache2, enabled: false, on: nodes }
      - id: boot
        refusal: A node would not rejoin the cluster after a reboot.
        checks:
          - unit: { name: heartbeat.service, enabled: true, on: nodes }
      - id: takeover
        refusal: The service would not survive the loss or the reboot of a node.
        checks:
          - failover: { skip: [standby, client] }
