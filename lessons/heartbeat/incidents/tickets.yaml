format: 1
tickets:
  heartbeat-switchover:
    title: The shop went down when we ran hb_standby
    cluster: web
    text: |
      I ran hb_standby on {{primary}} to hand everything over to {{secondary}}, as the runbook says. The
      shop has been down since. Please get it back, and make sure that the next handover works.
    symptom:
      - command:
          description: The client's latest requests have failed
          on: storage
          run: "! tail -n 10 /var/log/client.log | grep -q ' ok '"
  heartbeat-no-handover:
    title: We had to take the shop back after hb_standby
    cluster: web
    text: |
      I ran hb_standby on {{primary}}, because I need to reboot it. The shop went down, so I took it
      back with hb_takeover. Please make sure that {{secondary}} can take over.
    symptom:
      - address: { ip: "{{vip}}", on: "{{primary}}" }
      - command:
          description: The client's latest request has succeeded
          on: storage
          run: tail -n 1 /var/log/client.log | grep -q ' ok '
  heartbeat-missing-node:
    title: Heartbeat reports the spare node as dead
    cluster: web
    text: |
      Since the security audit, {{primary}} reports {{secondary}} as dead, although it answers pings.
      The shop still works, but it has no spare.
    symptom:
      - command:
          description: The active node reports its peer as dead
          on: "{{primary}}"
          run: cl_status nodestatus {{secondary}} || true
          matches: dead
