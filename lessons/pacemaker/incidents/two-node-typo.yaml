format: 1
title: a misspelled two_node option
ticket: spare-stopped
level: easy
lesson: quorum
values:
  typo: [two_nodes, twonode]
plant:
  - { on: nodes, run: "sed -i 's/two_node:/{{typo}}:/' /etc/corosync/corosync.conf" }
  - on: "{{secondary}}"
    run: |
      corosync-cfgtool -R
      until corosync-quorumtool | grep -q 'Quorum: *2'; do sleep 1; done
      systemctl stop pacemaker corosync
violates: [takeover]
crash: ["{{secondary}}"]
hints:
  - Nothing has failed. Read the first lines of `crm_mon -1`, and then `corosync-quorumtool`.
  - One of two votes is no majority, unless the flag 2Node is set. Why is it missing?
  - Correct `{{typo}}` to `two_node` in corosync.conf on both nodes. Run `corosync-cfgtool -R` on {{primary}}, and start the cluster on {{secondary}}.
repair:
  common:
    - { on: nodes, run: "sed -i 's/{{typo}}:/two_node:/' /etc/corosync/corosync.conf" }
    - { on: "{{primary}}", run: corosync-cfgtool -R }
    - { on: "{{secondary}}", run: systemctl start pacemaker }
wrongFixes:
  - description: Ignoring quorum
    refusedBy: quorum
    steps: [{ on: "{{primary}}", run: crm_attribute --name no-quorum-policy --update ignore }]
  - description: Starting {{secondary}} again, and nothing else
    refusedBy: cause
    steps: [{ on: "{{secondary}}", run: systemctl start pacemaker }]
debrief:
  evidence:
    - on: "{{primary}}"
      run: corosync-quorumtool | grep 'Quorum:'
      output: "Quorum: 2 Activity blocked"
  cause: |
    Corosync ignores options that it does not know. Without `two_node`, the cluster needed both votes,
    and Pacemaker stops all resources in a partition without quorum.
  prevention: |
    After a change to corosync.conf, check its effect with `corosync-quorumtool` or `corosync-cmapctl`.
  source: https://github.com/corosync/corosync/issues/751
