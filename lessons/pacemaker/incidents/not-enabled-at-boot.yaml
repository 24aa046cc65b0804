format: 1
title: cluster services that were masked and disabled
ticket: missing-node
level: easy
lesson: fencing
plant:
  - on: "{{secondary}}"
    run: |
      systemctl disable --quiet --now pacemaker corosync
      systemctl mask --quiet corosync
violates: [boot]
crash: ["{{secondary}}"]
hints:
  - Start at the lowest layer. Does Corosync run on {{secondary}}?
  - Look at `systemctl is-enabled corosync pacemaker` on both nodes.
  - On {{secondary}}, unmask Corosync. Then enable and start both services.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        systemctl unmask corosync
        systemctl enable --now corosync pacemaker
wrongFixes:
  - description: Starting the services without enabling them
    refusedBy: cause
    steps: [{ on: "{{secondary}}", run: systemctl unmask corosync && systemctl start pacemaker }]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: systemctl is-enabled corosync pacemaker
      output: |
        masked
        disabled
  cause: |
    The other team disabled the cluster so that their reboots would not disturb it, and forgot to
    undo that. After a power failure of both nodes, {{primary}} would have waited for its peer forever.
  prevention: |
    Put a node in standby for maintenance instead of disabling its services. The status then shows
    what is left to undo.
  source: https://kb.linbit.com/two-node-pacemaker-cluster-startup-behavior
