format: 1
title: a ban that an earlier move left behind
ticket: failed-switchover
level: easy
lesson: failover-policy
values:
  resource: [web, vip, data]
plant:
  - on: "{{primary}}"
    run: |
      crm_resource --resource {{resource}} --ban --node {{secondary}} --quiet
      crm_standby --update on
violates: [placement]
hints:
  - No action has failed, so Pacemaker has decided not to start the group. Ask it for its reasons.
  - "`crm_simulate --live-check --show-scores` shows -INFINITY on {{secondary}}. Which constraint gives that score?"
  - Remove the `cli-ban` constraint with `crm_resource --resource {{resource}} --clear`, and take {{primary}} out of standby.
repair:
  pcs:
    - on: node1
      run: |
        pcs resource clear {{resource}}
        pcs node unstandby {{primary}}
  crmsh:
    - on: node1
      run: |
        crm resource clear {{resource}}
        crm node online {{primary}}
wrongFixes:
  - description: Taking {{primary}} out of standby, and nothing else
    refusedBy: cause
    steps: [{ on: "{{primary}}", run: crm_standby --delete }]
  - description: Clearing the ban, but leaving {{primary}} in standby
    refusedBy: members
    steps: [{ on: node1, run: "crm_resource --resource {{resource}} --clear" }]
debrief:
  evidence:
    - on: node1
      run: crm_mon -1 --include=none,bans
      output: cli-ban-{{resource}}-on-{{secondary}} prevents {{resource}} from running on {{secondary}}
  cause: |
    `crm_resource --ban` and `--move` work by adding a location constraint, and that constraint
    stays until somebody clears it. It has no visible effect while the service runs on the other node.
  prevention: |
    End every move with `crm_resource --clear`, or give the constraint a `--lifetime`. Let your
    monitoring report constraints whose id starts with `cli-`.
  source: https://github.com/centreon/centreon-documentation/pull/3237
