format: 1
title: a DRBD split brain
ticket: not-replicating
level: hard
lesson: split-brain
plant:
  - on: "{{secondary}}"
    run: |
      crm_attribute --name maintenance-mode --update true
      crm_resource --wait
      drbdadm disconnect r0
      drbdadm primary --force r0
      mount /dev/drbd0 /mnt
      echo 'restore test passed' > /mnt/restore-test.txt
      umount /mnt
      drbdadm secondary r0
      drbdadm connect r0
      until journalctl --dmesg | grep -q Split-Brain; do sleep 1; done
      crm_attribute --name maintenance-mode --delete
      crm_resource --wait
hints:
  - Look at /proc/drbd on both nodes. StandAlone means that DRBD has given up, and the kernel log says why.
  - Both disks were written to while they were apart, so one side's changes must be discarded. Which node has the orders?
  - On {{secondary}}, run `drbdadm disconnect r0` and `drbdadm connect --discard-my-data r0`. On {{primary}}, run `drbdadm adjust r0`.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        drbdadm disconnect r0 || true
        drbdadm connect --discard-my-data r0
    - { on: "{{primary}}", run: drbdadm adjust r0 }
wrongFixes:
  - description: Discarding the data of {{primary}}, which has the new orders
    refusedBy: records
    steps:
      - on: "{{primary}}"
        run: |
          crm_resource --resource web --meta --set-parameter target-role --parameter-value Stopped
          crm_resource --resource disk-clone --meta --set-parameter target-role --parameter-value Unpromoted
          crm_resource --wait
          drbdadm disconnect r0 || true
          drbdadm connect --discard-my-data r0
      - on: "{{secondary}}"
        run: |
          drbdadm adjust r0
          until grep -q 'Connected.*UpToDate/UpToDate' /proc/drbd; do sleep 1; done
          crm_resource --resource disk-clone --meta --delete-parameter target-role
          crm_resource --resource web --meta --delete-parameter target-role
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl --dmesg | grep -m 1 Split-Brain
      output: ... Split-Brain detected but unresolved, dropping connection!
  cause: |
    Somebody forced the disk of {{secondary}} to primary for a restore test. Both copies then had
    changes that the other lacked. DRBD cannot merge them, so it refused to reconnect.
  prevention: |
    Test restores on a snapshot, never on the replica. Configure a `split-brain` handler that notifies you.
  source: https://github.com/quantum/esos/issues/129
