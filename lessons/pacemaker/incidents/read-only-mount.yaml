format: 1
title: a file system that the cluster mounts read-only
ticket: orders-failing
level: medium
lesson: web-server
plant:
  - on: "{{primary}}"
    run: |
      crm_resource --resource data --set-parameter options --parameter-value noatime,ro
      crm_resource --wait
hints:
  - The cluster monitors only what its agents test. Send an order with `curl 'http://{{vname}}/keep?1'`, and read Apache's error log.
  - "`findmnt /srv/data` shows the mount options. The kernel has logged no disk error, so who asked for them?"
  - Remove `ro` from the parameter `options` of the resource `data`.
repair:
  pcs: [{ on: node1, run: pcs resource update data options=noatime }]
  crmsh: [{ on: node1, run: crm resource param data set options noatime }]
otherRepairs:
  - description: Removing the mount options
    steps: [{ on: node1, run: crm_resource --resource data --delete-parameter options }]
wrongFixes:
  - description: Remounting the file system by hand
    refusedBy: switchover
    steps: [{ on: "{{primary}}", run: "mount -o remount,rw /srv/data" }]
debrief:
  evidence:
    - on: "{{primary}}"
      run: grep -m 1 'Read-only' /var/log/apache2/error.log
      output: ... Read-only file system
  cause: |
    The resource `data` had the mount option `ro`, left over from a data migration. By default, the
    agent's monitor only tests that the file system is mounted.
  prevention: |
    Give the monitor `OCF_CHECK_LEVEL=20`, which makes it write to the file system.
  source: https://github.com/ClusterLabs/resource-agents/blob/main/heartbeat/Filesystem
