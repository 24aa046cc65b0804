format: 1
tickets:
  failed-switchover:
    title: The shop went down during planned maintenance
    cluster: web
    text: |
      I put {{primary}} in standby to patch it, as we do every month. The shop should have moved to
      {{secondary}} within seconds, but it has been down ever since. The patches can wait. Please get
      the shop back, and make sure that the next maintenance works.
    symptom:
      - &client-fails
        command:
          description: The client's latest requests have failed
          on: storage
          run: "! tail -n 3 /var/log/client.log | grep -q ' ok '"
      - standby: { nodes: ["{{primary}}"] }
  shop-down:
    title: The shop is down
    cluster: web
    text: |
      Customers cannot reach the shop. Both servers answer to ping. I thought that the cluster was
      there to prevent this.
    symptom:
      - *client-fails
      - online: { nodes: all }
  orders-failing:
    title: The shop is up, but takes no orders
    cluster: web
    text: |
      The front page loads, and the cluster shows no error at all. But no order goes through. We are
      losing money every minute.
    symptom:
      - *client-fails
      - command:
          description: The front page loads
          on: storage
          run: timeout 5 busybox wget -q -O /dev/null http://{{vname}}/
  missing-node:
    title: The spare node does not rejoin
    cluster: web
    text: |
      Another team took {{secondary}} out of the cluster to work on it. They say that they have
      finished, but it has not come back. The shop runs on {{primary}} without a spare. Please do not
      interrupt it if you can avoid that.
    symptom:
      - &client-works
        command:
          description: The client's latest request has succeeded
          on: storage
          run: tail -n 1 /var/log/client.log | grep -q ' ok '
      - command:
          description: Pacemaker does not show the spare node as online
          on: "{{primary}}"
          run: crm_mon -1 --include=none,nodes
          matches: Online. \[ {{primary}} \]
  no-takeover:
    title: A node lost power, and the other did not take over
    cluster: web
    text: |
      An electrician cut the power to {{primary}} by mistake. The shop has been down since, although
      {{secondary}} is running. The power is back, but nobody has switched {{primary}} on. We passed
      the failover test last year, so what went wrong?
    symptom: [*client-fails]
  not-replicating:
    title: Monitoring says that the data is not replicated
    cluster: web
    text: |
      The shop works, and both nodes are online. But our monitoring has been reporting "DRBD r0 not
      connected" for a while. Is that a false alarm? We must not lose a single order.
    symptom:
      - *client-works
      - online: { nodes: all }
      - command:
          description: DRBD is not connected
          on: "{{primary}}"
          run: drbdadm cstate r0
          matches: WFConnection|StandAlone
  reboot-on-move:
    title: Every planned move reboots a node
    cluster: web
    text: |
      Whenever we move the shop to the other node, the node that had it reboots. It has just happened
      to {{primary}} again. The shop does come back, but the outage is much longer than it used to be.
    symptom:
      - *client-works
      - online: { nodes: all, dc: true }
      - drbd: { connected: true, disk: UpToDate }
      - command:
          description: The node that had the service was fenced
          on: "{{secondary}}"
          run: stonith_admin --history {{primary}} -V
          matches: successful
  spare-stopped:
    title: We stopped the spare node, and the shop stopped too
    cluster: web
    text: |
      I stopped the cluster software on {{secondary}}, which was running nothing important. Seconds
      later the shop on {{primary}} was gone. We have to be able to service one node at a time.
    symptom: [*client-fails]
  share-errors:
    title: The clients cannot write to the file server
    cluster: nfs
    text: |
      Since this morning, every client gets errors when it writes to /mnt/share. The cluster shows
      nothing wrong. Please repair it on the servers: we cannot remount two hundred clients.
    symptom:
      - *client-fails
      - resource: { agent: "ocf:heartbeat:exportfs", started: once }
  share-hangs:
    title: The file server went down during planned maintenance
    cluster: iscsi
    text: |
      I put {{primary}} in standby to replace a fan. Since then, every program that touches /mnt/share
      hangs. The file server had run on {{primary}} for months without any trouble.
    symptom:
      - standby: { nodes: ["{{primary}}"] }
      - mount: { target: /srv/shared, on: nowhere }
