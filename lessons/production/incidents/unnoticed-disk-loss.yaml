format: 1
title: a lost disk, and a file system monitor that does not write
ticket: orders-fail
level: hard
lesson: gfs2
plant:
  - on: "{{primary}}"
    run: |
      cibadmin --delete --xpath "//primitive[@id='files-fs']//op/instance_attributes[nvpair/@name='OCF_CHECK_LEVEL']"
      crm_resource --wait
      iptables -I OUTPUT -p tcp --dport 3260 -j DROP
  - wait-for:
      - command:
          description: multipath has stopped queueing I/O
          on: "{{primary}}"
          run: multipathd show maps raw format '%n %Q'
          matches: ^data off
violates: [storage, monitor]
hints:
  - Read `dmesg` and `multipathd show paths` on {{primary}}. Then find out what the monitor of files-fs really tests.
  - A firewall rule has cut {{primary}} off from its disk, and GFS2 has seen I/O errors there. The monitor tests only that the file system is mounted.
  - Switch {{primary}} off and on with `stonith_admin --fence` and `--unfence`, which also removes the unsaved rule. (After `--reboot`, a VM can rejoin before Corosync has noticed its loss. Pacemaker then exits there, and you must start it again.) Then give the monitor of files-fs `OCF_CHECK_LEVEL=20`, and keep its timeout and `on-fail=fence`.
repair:
  pcs:
    - &fence
      on: "{{secondary}}"
      run: stonith_admin --fence {{primary}} && stonith_admin --unfence {{primary}}
    - &wait-for-node
      wait-for:
        - online: { nodes: all, dc: true }
    - &wait-for-mount
      wait-for:
        - mount: { target: /srv/shared, type: gfs2, on: nodes, managed: true }
    - on: "{{secondary}}"
      run: pcs resource update files-fs op monitor interval=60s timeout=180s on-fail=fence OCF_CHECK_LEVEL=20
  crmsh:
    - *fence
    - *wait-for-node
    - *wait-for-mount
    - on: "{{secondary}}"
      run: |
        crm configure load update - <<END
        primitive files-fs ocf:heartbeat:Filesystem \
            params device=/dev/shared/files directory=/srv/shared fstype=gfs2 options=noatime \
            op start timeout=180s op stop timeout=180s \
            op monitor interval=60s timeout=180s on-fail=fence OCF_CHECK_LEVEL=20
        END
wrongFixes:
  - description: Fencing the node, and leaving the monitor as it is
    refusedBy: cause
    steps: [*fence, *wait-for-node, *wait-for-mount]
debrief:
  evidence:
    - on: "{{primary}}"
      run: multipathd show paths raw format '%m %t' | grep data
      output: |-
        data failed
        data failed
    - on: "{{primary}}"
      run: iptables --list-rules OUTPUT
      output: -A OUTPUT ... --dport 3260 -j DROP
    - on: "{{secondary}}"
      run: cibadmin --query --scope resources | grep OCF_CHECK_LEVEL || echo 'No check level'
      output: No check level
  cause: |
    A firewall rule on {{primary}} blocked iSCSI on both networks. multipath queued the I/O for two
    minutes, and then returned errors. Somebody had also removed `OCF_CHECK_LEVEL` from the monitor
    of files-fs. The file system was still in the mount table, so the monitor succeeded, and the
    address stayed on a node that could store nothing.
  prevention: |
    Let the monitor write to the file system, with `on-fail=fence` and a timeout that outlasts the
    queueing. Alert on failed paths. Test the loss of all paths on one node, not only the loss of a node.
  source: https://github.com/ClusterLabs/resource-agents/blob/main/heartbeat/Filesystem
