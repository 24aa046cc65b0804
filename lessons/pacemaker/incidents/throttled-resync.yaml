format: 1
title: a resync that was throttled and never finished
ticket: failed-switchover
level: medium
lesson: drbd
values:
  rate: [4K, 8K]
plant:
  - on: nodes
    run: |
      sed -i 's/resync-rate 40M/resync-rate {{rate}}/' /etc/drbd.d/r0.res
      drbdadm adjust r0
  - { on: "{{secondary}}", run: crm_standby --update on && crm_resource --wait }
  - on: "{{primary}}"
    run: |
      dd if=/dev/zero of=/srv/data/www/catalogue.pdf bs=1M count=60 conv=fsync status=none
      crm_standby --node {{secondary}} --delete
      until grep -q SyncSource /proc/drbd; do sleep 1; done
      crm_resource --wait
      crm_standby --update on
hints:
  - The group waits for DRBD to be promoted. Look at the state of the disk on {{secondary}}.
  - An Inconsistent disk has no usable data, so only {{primary}} can run the shop. Bring it back, and watch how fast the resync goes.
  - Take {{primary}} out of standby. Raise `resync-rate` in /etc/drbd.d/r0.res on both nodes, run `drbdadm adjust r0`, and wait for the resync.
repair:
  common:
    - on: nodes
      run: sed -i 's/resync-rate {{rate}}/resync-rate 40M/' /etc/drbd.d/r0.res
    - { on: "{{secondary}}", run: drbdadm adjust r0 }
    - &end-standby { on: "{{primary}}", run: crm_standby --delete }
wrongFixes:
  - description: Taking {{primary}} out of standby, and nothing else
    refusedBy: replication
    steps: [*end-standby]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: drbdadm dstate r0
      output: Inconsistent/...
  cause: |
    Somebody had limited the resync to {{rate}} per second, so {{secondary}} never caught up after its
    last maintenance. When {{primary}} went into standby, the only complete copy went with it. Forcing
    the promotion of an Inconsistent disk would have corrupted the file system.
  prevention: |
    Before you take a node out of service, check that both disks are UpToDate. "Online" in
    `crm_mon` says nothing about the data.
  source: https://github.com/clustervision/trinity/issues/651
