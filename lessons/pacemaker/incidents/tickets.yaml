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
