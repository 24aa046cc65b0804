format: 1
title: a connectivity rule that pings a host that no longer exists
ticket: shop-down
level: medium
lesson: failover-policy
plant:
  - on: "{{primary}}"
    run: |
      crm configure load update - <<END
      primitive gateway ocf:pacemaker:ping \
          params host_list={{vip2}} attempts=2 dampen=1s \
          op monitor interval=15s timeout=60s op start timeout=60s op stop timeout=20s
      clone gateway-clone gateway
      location web-needs-gateway web rule -inf: not_defined pingd or pingd lt 1
      END
      crm_resource --wait
resolved:
  - command:
      description: The nodes do not test their connectivity by pinging only themselves
      on: nowhere
      run: |
        cibadmin --query --xpath "//nvpair[@name='host_list']" |
            grep -E 'value="( ?(localhost|127[.0-9]+|node[12]|{{node1_ip}}|{{node2_ip}}))+"'
hints:
  - No action has failed, so Pacemaker has decided not to start the group. Look at the constraints, and at the node attributes (`crm_mon -1 -A`).
  - A rule needs the attribute `pingd`, which is 0 on both nodes. Does the host that they ping still exist?
  - Set the parameter `host_list` of the resource `gateway` to {{storage_ip}}.
repair:
  pcs: [{ on: node1, run: "pcs resource update gateway host_list={{storage_ip}}" }]
  crmsh: [{ on: node1, run: "crm resource param gateway set host_list {{storage_ip}}" }]
otherRepairs:
  - description: Replacing the ban with a preference
    steps:
      - on: node1
        run: |
          cibadmin --delete --xpath "//rsc_location[@id='web-needs-gateway']"
          crm configure location web-prefers-gateway web rule pingd: defined pingd
wrongFixes:
  - description: Letting the nodes ping themselves
    refusedBy: cause
    steps:
      - on: node1
        run: crm_resource --resource gateway --set-parameter host_list --parameter-value 127.0.0.1
debrief:
  evidence:
    - on: node1
      run: attrd_updater --query --name pingd --all
      output: name="pingd" host="node1" value="0"
  cause: |
    A location rule forbids every node that cannot ping the router, and the network team retired that
    address. Both nodes lost "connectivity" at once, so Pacemaker stopped a healthy service.
  prevention: |
    Ping several hosts. Prefer a rule that adds the attribute to the score (`score-attribute`) over
    one that gives -INFINITY, so that a tie leaves the service running.
  source: https://clusterlabs.org/pacemaker/doc/en-US/Pacemaker/2.0/html/Pacemaker_Explained/_moving_resources_due_to_connectivity_changes.html
