format: 1
title: a virtual IP address on an interface that does not exist
ticket: shop-down
level: easy
lesson: virtual-ip
values:
  nic: [enp0s8, ens4, bond0]
plant:
  - on: "{{primary}}"
    run: |
      crm_resource --resource vip --set-parameter nic --parameter-value {{nic}}
      crm_resource --wait
hints:
  - Find the first member of the group that is stopped, and read its failed action.
  - Compare the parameters of `vip` with the output of `ip -brief address`.
  - Set the parameter `nic` to {{device}}, and clean up the failure.
repair:
  pcs:
    - on: node1
      run: |
        pcs resource update vip nic={{device}}
        pcs resource cleanup vip
  crmsh:
    - on: node1
      run: |
        crm resource param vip set nic {{device}}
        crm resource cleanup vip
wrongFixes:
  - description: Removing the resource and adding the address by hand
    refusedBy: resources
    steps:
      - on: node1
        run: cibadmin --delete --xpath "//primitive[@id='vip']" && crm_resource --wait
      - on: nodes
        run: "! mountpoint -q /srv/data || ip address add {{vip}}/{{prefix}} dev {{device}}"
debrief:
  evidence:
    - on: node1
      run: crm_mon -1 --include=none,failures
      output: ... vip start on ... returned 'Not configured' ([findif] failed) ...
  cause: |
    The configuration was copied from a cluster whose interface is called {{nic}}. The address could not
    start, and Apache comes after it in the group.
  prevention: |
    Leave out `nic` where you can. The agent then finds the interface from the routing table.
  source: https://github.com/ClusterLabs/pcs/issues/144
