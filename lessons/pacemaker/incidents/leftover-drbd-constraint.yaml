format: 1
title: a DRBD fencing constraint that no handler removes
ticket: failed-switchover
level: medium
lesson: drbd-fencing
plant:
  - { on: nodes, run: sed -i /after-resync-target/d /etc/drbd.d/r0.res }
  - on: "{{primary}}"
    run: |
      iptables -A INPUT -p tcp --dport 7789 -j DROP
      iptables -A INPUT -p tcp --sport 7789 -j DROP
      until grep -q UpToDate/Outdated /proc/drbd; do sleep 1; done
      iptables -F
      until grep -q 'Connected.*UpToDate/UpToDate' /proc/drbd; do sleep 1; done
      crm_standby --update on
resolved:
  - command:
      description: A handler removes the constraint after a resync
      on: nodes
      run: drbdadm dump | grep -q 'unfence-peer\.sh'
hints:
  - The group waits for DRBD to be promoted. Find out why Pacemaker does not promote it on {{secondary}}.
  - A constraint named `drbd-fence-by-handler` forbids the promotion. DRBD added it during a short network failure. What should have removed it?
  - Check that the disk of {{secondary}} is up to date, and delete the constraint. Add the handler `after-resync-target /usr/lib/drbd/crm-unfence-peer.sh;` to r0.res on both nodes, and take {{primary}} out of standby.
repair:
  common:
    - on: nodes
      run: |
        sed -i '/fence-peer/a after-resync-target /usr/lib/drbd/crm-unfence-peer.sh;' \
            /etc/drbd.d/r0.res
    - &remove-constraint
      on: "{{primary}}"
      run: |
        cibadmin --delete --xpath \
            "//rsc_location[starts-with(@id, 'drbd-fence-by-handler')]"
        crm_standby --delete
wrongFixes:
  - description: Deleting the constraint without restoring the handler
    refusedBy: cause
    steps: [*remove-constraint]
debrief:
  evidence:
    - on: "{{primary}}"
      run: journalctl | grep -m 1 'placed constraint'
      output: ... placed constraint 'drbd-fence-by-handler-r0-disk-clone'
  cause: |
    When the replication link failed for a moment, the `fence-peer` handler forbade the promotion
    of {{secondary}}, as it should. After the resync, nothing removed that constraint, because the
    `after-resync-target` handler was missing from r0.res.
  prevention: |
    Configure the two handlers as a pair. Raise an alert if the constraint exists while both disks
    are UpToDate.
  source: https://github.com/LINBIT/drbd-utils/issues/11
