format: 1
title: a /dev/shm to which Pacemaker's daemons cannot write
ticket: missing-node
level: hard
lesson: first-cluster
plant:
  - on: "{{secondary}}"
    run: |
      systemctl stop pacemaker corosync
      echo 'z /dev/shm 0755 root root' > /etc/tmpfiles.d/hardening.conf
      systemd-tmpfiles --create hardening.conf
      systemctl start pacemaker
      sleep 15
crash: ["{{secondary}}"]
hints:
  - Corosync has both members, so look one layer higher. Read Pacemaker's journal on {{secondary}} from its start.
  - Some of Pacemaker's daemons run as the user hacluster, and talk to each other through files in /dev/shm. Compare that directory on both nodes, and find what sets its mode at boot.
  - Delete /etc/tmpfiles.d/hardening.conf, run `chmod 1777 /dev/shm`, and restart Pacemaker on {{secondary}}.
repair:
  common:
    - { on: "{{secondary}}", run: rm /etc/tmpfiles.d/hardening.conf }
    - &chmod
      on: "{{secondary}}"
      run: |
        chmod 1777 /dev/shm
        systemctl restart pacemaker
wrongFixes:
  - description: Changing the mode only until the next boot
    refusedBy: crash
    steps: [*chmod]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl -u pacemaker | grep -i -m 3 'denied\|error'
      output: ... Permission denied ...
  cause: |
    A hardening rule made /dev/shm writable only for root. Corosync runs as root and worked. The CIB
    manager and the controller run as hacluster, and could not create their IPC buffers.
  prevention: |
    Try hardening rules on a test cluster first, and reboot it.
  source: https://github.com/quantum/esos/issues/72
