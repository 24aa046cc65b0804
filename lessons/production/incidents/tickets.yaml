format: 1
tickets:
  gateway-down:
    title: The gateway stopped during work on an idle node
    cluster: gateway
    text: |
      I stopped the cluster on {{secondary}} to patch it. The gateway ran on {{primary}}, so nobody
      should have noticed, but no order has gone through since. We patched the other two nodes last
      week without any trouble. The patches can wait. Please bring the gateway and {{secondary}}
      back, and make sure that I can try again tomorrow.
    symptom:
      - command:
          description: The client's latest requests have failed
          on: storage
          run: "! tail -n 3 /var/log/client.log | grep -q ' ok '"
  nodes-disagree:
    title: The nodes disagree about who is offline
    cluster: gateway
    text: |
      Since last night's maintenance, {{primary}} reports that {{secondary}} is offline, and
      {{secondary}} reports that the other two are. The network team says that all packets arrive.
      The gateway still works, so please do not interrupt it if you can avoid that.
    symptom:
      - command:
          description: The client's latest request has succeeded
          on: storage
          run: tail -n 1 /var/log/client.log | grep -q ' ok '
      - membership: { nodes: ["{{secondary}}"], quorate: false }
  stale-reports:
    title: Some reports lack the latest payments
    cluster: database
    text: |
      Accounting runs its reports on the standby servers, and says that one of them has no recent
      payments. The shop works, and crm_mon shows the database running on all three nodes. Please
      bring all copies up to date. We must not lose a payment.
    symptom:
      - command:
          description: The client's latest request has succeeded
          on: storage
          run: tail -n 1 /var/log/client.log | grep -q ' ok '
      - promoted: { agent: "ocf:heartbeat:pgsqlms" }
      - command:
          description: The primary streams to only one standby
          on: one-node
          run: "{{run describe-replication.sh}}"
          matches: streams to node\d\.
  orders-fail:
    title: Orders fail, but the cluster reports nothing
    cluster: shared-files
    text: |
      No order has been stored for minutes. The address on {{primary}} answers pings, and crm_mon shows
      every resource as started. Please bring the service back with all three nodes, and make sure
      that the cluster recovers from this by itself next time.
    symptom:
      - command:
          description: The client's latest requests have failed
          on: storage
          run: "! tail -n 3 /var/log/client.log | grep -q ' ok '"
      - address: { ip: "{{vip}}", on: "{{primary}}", managed: true }
      - resource: { agent: "ocf:heartbeat:Filesystem", with: { directory: /srv/shared }, started: on every node }
