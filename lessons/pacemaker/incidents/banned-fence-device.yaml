format: 1
title: a ban of the fence device, and a ban of the service behind it
ticket: no-takeover
level: hard
lesson: fencing
plant:
  - on: "{{primary}}"
    run: |
      crm_resource --resource web --ban --node {{secondary}} --quiet
      crm_resource --resource fence --ban --node {{secondary}} --quiet
      crm_resource --wait
  - power-off: "{{primary}}"
  - on: "{{secondary}}"
    run: until stonith_admin --history {{primary}} -V | grep -q failed; do sleep 2; done
violates: [fence-device, placement]
hints:
  - "{{primary}} is UNCLEAN, and Pacemaker does nothing until it has been fenced. Why can {{secondary}} not use the device? Expect a second problem behind the first."
  - A node cannot use a fence device from which it is banned. Look at all location constraints.
  - Run `crm_resource --clear` for both `fence` and `web`. Then switch {{primary}} on with `stonith_admin --unfence {{primary}}`.
repair:
  pcs:
    - on: "{{secondary}}"
      run: pcs resource clear web && pcs constraint delete cli-ban-fence-on-{{secondary}}
    - &switch-on
      on: "{{secondary}}"
      run: |
        crm_resource --wait
        stonith_admin --unfence {{primary}}
  crmsh:
    - on: "{{secondary}}"
      run: crm resource clear web && crm resource clear fence
    - *switch-on
wrongFixes:
  - description: Clearing only the ban of the fence device
    refusedBy: cause
    steps: [{ on: "{{secondary}}", run: crm_resource --resource fence --clear }, *switch-on]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: crm_mon -1 --include=none,bans
      output: cli-ban-fence-on-{{secondary}} prevents fence from running on {{secondary}}
  cause: |
    To empty {{secondary}} for maintenance, somebody banned each resource from it and never cleared
    the bans. The first ban kept it from fencing {{primary}}. The second would have kept it from
    running the shop even after that.
  prevention: |
    Use standby to empty a node. It is one setting, `crm_mon` shows it, and the node can still fence.
  source: https://github.com/centreon/centreon-documentation/pull/3237
