format: 1
title: a resource agent that is missing on one node
ticket: failed-switchover
level: easy
lesson: web-server
values:
  agent: [apache, IPaddr2]
plant:
  - on: "{{secondary}}"
    run: |
      mkdir -p /var/lib/quarantine
      mv /usr/lib/ocf/resource.d/heartbeat/{{agent}} /var/lib/quarantine/
      logger --tag malware-scan "moved the suspicious script {{agent}} to /var/lib/quarantine"
      crm_resource --refresh --resource web --node {{secondary}}
      crm_resource --wait
  - { on: "{{primary}}", run: crm_standby --update on && crm_resource --wait }
hints:
  - Look at what `crm_mon -1 --inactive` says about each member of the group, and search the journal of {{secondary}}.
  - Pacemaker reports "not installed". Compare the resource agents of both nodes, for example with `dpkg --verify resource-agents`.
  - Move the agent back from /var/lib/quarantine, run `crm_resource --refresh`, and take {{primary}} out of standby.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        mv /var/lib/quarantine/{{agent}} /usr/lib/ocf/resource.d/heartbeat/
        crm_resource --refresh --resource web
        crm_standby --node {{primary}} --delete
wrongFixes:
  - description: Banning the group from {{secondary}}, so that the errors stop
    refusedBy: placement
    steps:
      - on: "{{primary}}"
        run: crm_resource --resource web --ban --node {{secondary}} && crm_standby --delete
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl -u pacemaker | grep -i -m 1 'probe.*not installed'
      output: ... Not installed ...
    - on: "{{secondary}}"
      run: journalctl -t malware-scan
      output: ... moved the suspicious script {{agent}} to /var/lib/quarantine
  cause: |
    A malware scanner removed the agent from {{secondary}}. The configuration is shared by the
    cluster, but agents are ordinary files on each node. Pacemaker noticed when it probed the
    resource, but a failed probe on an idle node is easy to overlook.
  prevention: |
    Exclude the agents from the scanner's automatic quarantine. Verify the packages of both nodes
    after changes, and test a switchover regularly.
  source: https://github.com/ClusterLabs/pcs/issues/667
