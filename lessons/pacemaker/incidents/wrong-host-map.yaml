format: 1
title: a fence device that knows the nodes by other names
ticket: no-takeover
level: medium
lesson: fencing
values:
  domain: [halab.test, example.org]
plant:
  - on: "{{primary}}"
    run: |
      crm_resource --resource fence --set-parameter pcmk_host_map \
          --parameter-value 'node1.{{domain}}:halab_node1;node2.{{domain}}:halab_node2'
      crm_resource --wait
  - power-off: "{{primary}}"
  - on: "{{secondary}}"
    run: until stonith_admin --history {{primary}} -V | grep -q failed; do sleep 2; done
violates: [fence-device]
crash: ["{{secondary}}"]
hints:
  - "{{primary}} is UNCLEAN, and Pacemaker does nothing until it has been fenced. Look at `stonith_admin --history '*' --verbose` and the journal."
  - The device is running, but `stonith_admin --list {{primary}}` finds none for that node. Compare `pcmk_host_map` with `crm_node --list`.
  - Set `pcmk_host_map` to `node1:halab_node1;node2:halab_node2`. When the cluster has fenced {{primary}}, switch it on with `stonith_admin --unfence {{primary}}`.
repair:
  pcs:
    - on: "{{secondary}}"
      run: pcs stonith update fence pcmk_host_map='node1:halab_node1;node2:halab_node2'
    - &switch-on
      on: "{{secondary}}"
      run: |
        crm_resource --wait
        stonith_admin --unfence {{primary}}
  crmsh:
    - on: "{{secondary}}"
      run: crm resource param fence set pcmk_host_map 'node1:halab_node1;node2:halab_node2'
    - *switch-on
otherRepairs:
  - description: Replacing the device with one device for each node
    steps:
      - on: "{{secondary}}"
        run: |
          cibadmin --delete --xpath "//primitive[@id='fence']"
          for node in node1 node2; do
              crm configure primitive "fence-$node" stonith:fence_virt \
                  params serial_device=/dev/ttyS1 "pcmk_host_map=$node:halab_$node" \
                  op monitor interval=60s
          done
      - *switch-on
wrongFixes:
  - description: Confirming the fencing by hand, and nothing else
    refusedBy: cause
    steps:
      - { on: "{{secondary}}", run: "stonith_admin --confirm {{primary}}" }
      - power-on: "{{primary}}"
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl -u pacemaker | grep -m 1 'No such device\|No fence device'
      output: ... {{primary}} ...
  cause: |
    `pcmk_host_map` had fully qualified names, but the cluster uses short ones. No device could fence
    {{primary}}, so Pacemaker had to assume that it might still be writing. The device's monitor
    passed, because it only tests that the device responds.
  prevention: |
    Fence each node once after every change to the device, with `stonith_admin --reboot`.
  source: https://github.com/ClusterLabs/PAF/issues/89
