format: 1
title: a loop device that keeps the file system busy
ticket: reboot-on-move
level: hard
lesson: stop-timeouts
plant:
  - on: nodes
    run: |
      cat > /usr/local/sbin/attach-archive <<'END'
      #!/bin/bash
      # Makes last year's archive available to the auditors.
      while sleep 3; do
          [ -f /srv/data/archive.img ] || continue
          [ -n "$(losetup --associated /srv/data/archive.img)" ] || losetup --find /srv/data/archive.img
      done
      END
      chmod +x /usr/local/sbin/attach-archive
      cat > /etc/systemd/system/attach-archive.service <<END
      [Unit]
      Description=Archive for the audit of 2019

      [Service]
      ExecStart=/usr/local/sbin/attach-archive

      [Install]
      WantedBy=multi-user.target
      END
      systemctl enable --quiet --now attach-archive
      sync
  - on: "{{primary}}"
    run: |
      truncate --size 8M /srv/data/archive.img
      sync /srv/data
      cibadmin --modify --xml-text '<op id="data-stop-0s" timeout="20s"/>'
      until losetup | grep -q archive; do sleep 1; done
      crm_standby --lifetime reboot --update on
resolved:
  - command:
      description: No loop device uses a file of the service
      on: nowhere
      run: losetup | grep /srv/data
crash: ["{{secondary}}", "{{primary}}"]
hints:
  - Pacemaker fences a node on which a stop fails. Find the failed stop in the journals of both nodes.
  - The file system is busy, although `fuser` finds no process. The kernel can hold a file too. Try `losetup` on the active node, and find out what sets it up.
  - Run `systemctl disable --now attach-archive` and `losetup --detach-all` on both nodes.
repair:
  common:
    - on: nodes
      run: |
        systemctl disable --now attach-archive
        losetup --detach-all
otherRepairs:
  - description: Moving the archive off the replicated disk
    steps:
      - on: nodes
        run: |
          sed -i 's,/srv/data/archive,/srv/archive,g' /usr/local/sbin/attach-archive
          systemctl restart attach-archive
          losetup --detach-all
          [ ! -f /srv/data/archive.img ] || mv /srv/data/archive.img /srv
wrongFixes:
  - description: Ignoring a failed stop
    refusedBy: resources
    steps: [{ on: node1, run: "cibadmin --modify --xml-text '<op id=\"data-stop-0s\" on-fail=\"ignore\"/>'" }]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl -u pacemaker | grep 'fail-count-data#stop.*> INFINITY' | tail -n 1
      output: ... -> INFINITY
    - on: "{{secondary}}"
      run: losetup --output BACK-FILE
      output: /srv/data/archive.img
  cause: |
    A forgotten service attached a file on the replicated disk to a loop device. The agent kills
    processes that use the file system, but it cannot see a loop device. The unmount failed, and
    fencing is the only safe response to a failed stop.
  prevention: |
    Everything that uses the shared file system must be a cluster resource that is ordered after it.
  source: https://github.com/ClusterLabs/resource-agents/issues/1426
