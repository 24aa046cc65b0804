format: 1
title: a node that does not log in to the iSCSI target at boot
ticket: share-hangs
level: medium
lesson: shared-disk
plant:
  - on: "{{secondary}}"
    run: |
      iscsiadm --mode node --op update --name node.startup --value manual
      iscsiadm --mode node --logout
  - { on: "{{primary}}", run: crm_standby --update on && crm_resource --wait }
crash: ["{{secondary}}"]
hints:
  - The file system did not start on {{secondary}}. Does its device exist there?
  - Compare `iscsiadm --mode session` on both nodes. Then find the setting that decides whether a node logs in at boot.
  - On {{secondary}}, set `node.startup` to automatic with `iscsiadm --mode node --op update`, and log in. Clean up the failure, and take {{primary}} out of standby.
repair:
  common:
    - on: "{{secondary}}"
      run: iscsiadm --mode node --op update --name node.startup --value automatic
    - &log-in
      on: "{{secondary}}"
      run: |
        iscsiadm --mode node --login
        timeout 60 sh -c 'until ls /dev/disk/by-path/*-lun-1; do sleep 1; done'
        crm_resource --cleanup
        crm_standby --node {{primary}} --delete
wrongFixes:
  - description: Logging in once by hand
    refusedBy: switchover
    steps: [*log-in]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: iscsiadm --mode session
      output: "iscsiadm: No active sessions."
  cause: |
    {{secondary}} had been logged out of the target and was not set to log in at boot, so it did not
    have the disk. The session was not a cluster resource, so Pacemaker did not notice.
  prevention: |
    Let the cluster manage and monitor the session, with a clone of `ocf:heartbeat:iscsi`.
  source: https://github.com/open-iscsi/open-iscsi/issues/73
