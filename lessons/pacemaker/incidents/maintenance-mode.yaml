format: 1
title: maintenance mode that was never switched off
ticket: shop-down
level: easy
lesson: maintenance
plant:
  - on: "{{primary}}"
    run: |
      crm_attribute --name maintenance-mode --update true
      crm_resource --wait
      pkill -KILL -x apache2
violates: [managed]
hints:
  - Compare what `crm_mon -1` says about Apache with what `pgrep -a apache2` finds. Then read every line of the status.
  - Pacemaker neither monitors nor restarts resources at the moment. Which cluster property does that?
  - Set the cluster property `maintenance-mode` to false.
repair:
  pcs: [{ on: node1, run: pcs property set maintenance-mode=false }]
  crmsh: [{ on: node1, run: crm configure property maintenance-mode=false }]
wrongFixes:
  - description: Starting Apache by hand
    refusedBy: resources
    steps:
      - on: "{{primary}}"
        run: crm_resource --resource apache --force-start > /dev/null 2>&1
debrief:
  evidence:
    - on: node1
      run: crm_mon -1 | grep DISABLED
      output: "*** Resource management is DISABLED ***"
  cause: |
    Somebody left the cluster in maintenance mode. Pacemaker then cancels all monitors and shows the
    last known state, so it still said "Started" after Apache had crashed.
  prevention: |
    Raise an alert if maintenance mode lasts longer than your maintenance window. Monitor the service
    from outside the cluster too.
  source: http://blog.clusterlabs.org/blog/2009/why-wont-the-cluster-start-my-services/
