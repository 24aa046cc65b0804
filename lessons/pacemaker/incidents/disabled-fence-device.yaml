format: 1
title: a fence device that was left disabled
ticket: no-takeover
level: easy
lesson: fencing
plant:
  - on: "{{primary}}"
    run: |
      crm_resource --resource fence --meta --set-parameter target-role --parameter-value Stopped
      crm_resource --wait
  - power-off: "{{primary}}"
  - on: "{{secondary}}"
    run: until stonith_admin --history {{primary}} -V | grep -q failed; do sleep 2; done
violates: [fence-device]
hints:
  - "{{primary}} is UNCLEAN, and Pacemaker does nothing until it has been fenced. Look at `stonith_admin --history '*' --verbose`."
  - "`crm_mon -1 --inactive` also lists the resources that are stopped."
  - Enable the resource `fence`. When the cluster has fenced {{primary}}, switch it on with `stonith_admin --unfence {{primary}}`.
repair:
  pcs:
    - on: "{{secondary}}"
      run: pcs stonith enable fence
    - &switch-on
      on: "{{secondary}}"
      run: |
        crm_resource --wait
        stonith_admin --unfence {{primary}}
  crmsh:
    - on: "{{secondary}}"
      run: crm resource start fence
    - *switch-on
wrongFixes:
  - description: Disabling fencing
    refusedBy: fencing-enabled
    steps:
      - { on: "{{secondary}}", run: crm_attribute --name stonith-enabled --update false }
      - power-on: "{{primary}}"
  - description: Replacing the device with fence_dummy, which reports success without fencing
    refusedBy: cause
    steps:
      - on: "{{secondary}}"
        run: |
          cibadmin --delete --xpath "//primitive[@id='fence']"
          crm configure primitive fake stonith:fence_dummy params pcmk_host_list='node1 node2' op monitor interval=60s
      - power-on: "{{primary}}"
debrief:
  evidence:
    - on: "{{secondary}}"
      run: crm_mon -1 --inactive | grep 'UNCLEAN (offline)\|fence_virt'
      output: |
        * Node {{primary}}: UNCLEAN (offline)
        * fence (stonith:fence_virt): Stopped (disabled)
  cause: |
    A maintenance script disabled the fence device, and ended before it enabled it again. Pacemaker
    does not use a disabled device, and does not take over from a node that it cannot fence.
  prevention: |
    Raise an alert for every disabled resource. Let scripts undo their changes in an exit trap.
  source: https://github.com/Seagate/cortx-hare/issues/906
