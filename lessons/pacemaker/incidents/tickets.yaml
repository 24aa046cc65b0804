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
    unresolved: The shop would go down again during the next maintenance.
  shop-down:
    title: The shop is down
    cluster: web
    text: |
      Customers cannot reach the shop. Both servers answer to ping, and nobody on this shift has
      changed anything. I thought that the cluster was there to prevent this.
    symptom:
      - *client-fails
      - online: { nodes: all }
    unresolved: The shop would go down again in the same way.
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
    unresolved: Orders would fail again in the same way.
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
    unresolved: The spare node could drop out again in the same way.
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
    unresolved: Replication would stop again in the same way.
