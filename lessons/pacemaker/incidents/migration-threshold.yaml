format: 1
title: one crash on each node leaves no node for Apache
ticket: shop-down
level: easy
lesson: failover-policy
plant:
  - on: "{{primary}}"
    run: |
      crm_resource --resource apache --meta --set-parameter migration-threshold --parameter-value 1
      pkill -KILL -x apache2
  - on: "{{secondary}}"
    run: |
      until pgrep -x apache2 > /dev/null; do sleep 2; done
      crm_resource --wait
      pkill -KILL -x apache2
      until crm_failcount --query --resource apache | grep -q value=1; do sleep 2; done
      crm_resource --wait
resolved:
  - command:
      description: One crash on each node does not stop Apache for good
      on: node1
      run: |
        meta() { crm_resource --resource apache --meta --get-parameter "$1" 2> /dev/null; }
        [ "$(meta migration-threshold)" != 1 ] || meta failure-timeout | grep -q '[1-9]'
hints:
  - Look at the failed actions and the fail counts, with `crm_mon -1 --failcounts`.
  - Apache has crashed once on each node. Why is that enough to keep it away from both, and for how long?
  - Give Apache a `failure-timeout` or a higher `migration-threshold`. Then clean up its failures.
repair:
  pcs:
    - on: node1
      run: |
        pcs resource meta apache migration-threshold=3 failure-timeout=1h
        pcs resource cleanup apache
  crmsh:
    - on: node1
      run: |
        crm resource meta apache set migration-threshold 3
        crm resource meta apache set failure-timeout 1h
        crm resource cleanup apache
wrongFixes:
  - description: Cleaning up the failures, and nothing else
    refusedBy: cause
    steps: [{ on: node1, run: crm_resource --cleanup }]
  - description: Removing Apache's monitor, so that no failure is counted
    refusedBy: resources
    steps:
      - on: node1
        run: |
          cibadmin --delete --xpath "//primitive[@id='apache']//op[@name='monitor']"
          crm_resource --cleanup
debrief:
  evidence:
    - on: node1
      run: crm_mon -1 --include=none,failcounts
      output: "apache: migration-threshold=1 fail-count=1 ..."
  cause: |
    With `migration-threshold=1`, one failure bans a resource from a node. Fail counts never expire by
    default, so two crashes left no node for Apache. The same would happen if they were months apart.
  prevention: |
    Allow a few restarts with a higher `migration-threshold`, let old failures expire with
    `failure-timeout`, and raise an alert for every fail count.
  source: https://github.com/corosync/corosync/issues/455
