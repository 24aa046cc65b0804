format: 1
title: a corosync.conf that changed while the node was away
ticket: missing-node
level: medium
lesson: first-cluster
values:
  token: ["8000", "10000"]
plant:
  - on: "{{secondary}}"
    run: |
      systemctl stop pacemaker corosync
      sed -i '/cluster_name/a\    config_version: 6' /etc/corosync/corosync.conf
  - on: "{{primary}}"
    run: |
      sed -i -e '/cluster_name/a\    config_version: 7' -e 's/token: 5000/token: {{token}}/' \
          /etc/corosync/corosync.conf
      corosync-cfgtool -R
  - on: "{{secondary}}"
    run: |
      systemctl start --no-block pacemaker
      until journalctl -u corosync | grep -q 'config version'; do sleep 2; done
violates: [takeover]
hints:
  - Start at the lowest layer. Does Corosync run on {{secondary}}, and what does its journal say?
  - Corosync exits on purpose, because its peer has a newer configuration. Compare the two files completely.
  - Make /etc/corosync/corosync.conf on {{secondary}} equal to the file on {{primary}}, and start Pacemaker there.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        sed -i -e 's/config_version: 6/config_version: 7/' \
            -e 's/token: 5000/token: {{token}}/' /etc/corosync/corosync.conf
        systemctl restart corosync pacemaker
wrongFixes:
  - description: Raising the version number without copying the change
    refusedBy: cause
    steps:
      - on: "{{secondary}}"
        run: |
          sed -i 's/config_version: 6/config_version: 7/' /etc/corosync/corosync.conf
          systemctl restart corosync pacemaker
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl -u corosync | grep -m 1 'config version'
      output: ... Received config version (7) is different than my config version (6)! Exiting
  cause: |
    The token timeout was raised while {{secondary}} was away. Unlike the CIB, corosync.conf is not
    replicated. `config_version` exists to keep a node with an old file out of the cluster.
  prevention: |
    Copy the file to every node after each change, including the nodes that are stopped.
  source: https://manpages.debian.org/trixie/corosync/corosync.conf.5.en.html
