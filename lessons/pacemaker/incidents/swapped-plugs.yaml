format: 1
title: fence plugs that are swapped
ticket: no-takeover
level: hard
lesson: fencing
plant:
  - on: "{{primary}}"
    run: |
      crm_resource --resource fence --set-parameter pcmk_host_map \
          --parameter-value 'node1:halab_node2;node2:halab_node1'
      crm_resource --wait
  - { on: nodes, run: sync }
  - power-off: "{{primary}}"
  - wait-for:
      - command:
          description: The surviving node has fenced itself, and waits for quorum
          on: "{{secondary}}"
          run: crm_mon -1 --include=none,dc
          matches: WITHOUT quorum
violates: [fence-device]
crash: ["{{secondary}}"]
hints:
  - "Look at the uptime of {{secondary}}. It has no quorum because it has just booted. Why did it boot? Read `journalctl --boot=-1`."
  - It went down at the moment when it fenced {{primary}}. Check which plug the device uses for which node.
  - Set `pcmk_host_map` to `node1:halab_node1;node2:halab_node2`, and switch {{primary}} on with `fence_virt -D /dev/ttyS1 -o on -n halab_{{primary}}`.
repair:
  pcs:
    - on: "{{secondary}}"
      run: pcs stonith update fence pcmk_host_map='node1:halab_node1;node2:halab_node2'
    - power-on: "{{primary}}"
  crmsh:
    - on: "{{secondary}}"
      run: crm resource param fence set pcmk_host_map 'node1:halab_node1;node2:halab_node2'
    - power-on: "{{primary}}"
wrongFixes:
  - description: Switching {{primary}} on, and nothing else
    refusedBy: cause
    steps: [{ power-on: "{{primary}}" }]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: crm_resource --resource fence --get-parameter pcmk_host_map
      output: node1:halab_node2;node2:halab_node1
  cause: |
    Each node was mapped to the other's plug. When {{secondary}} fenced {{primary}}, it reset itself.
    After its boot it waited for its peer, as `wait_for_all` demands. Had {{primary}} only hung, it
    could have woken up and written to the disk while the cluster believed it was off.
  prevention: |
    No monitor can find this. Fence each node once, and watch which machine goes down.
  source: https://github.com/ClusterLabs/fence-agents/issues/316
