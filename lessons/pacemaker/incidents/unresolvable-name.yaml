format: 1
title: a node name in corosync.conf that no longer resolves
ticket: missing-node
level: medium
lesson: node-setup
plant:
  - on: nodes
    run: |
      printf '{{node1_ip}} node1-ring\n{{node2_ip}} node2-ring\n' >> /etc/hosts
      sed -i 's/{{node1_ip}}/node1-ring/; s/{{node2_ip}}/node2-ring/' /etc/corosync/corosync.conf
      touch --date '90 days ago' /etc/hosts /etc/corosync/corosync.conf
  - on: "{{secondary}}"
    run: |
      systemctl stop pacemaker corosync
      sed -i /-ring/d /etc/hosts
      ! systemctl start pacemaker 2> /dev/null
hints:
  - Start at the lowest layer. Does Corosync run on {{secondary}}, and what does its journal say?
  - corosync.conf is the same on both nodes, but it depends on another file. Try `getent hosts` with the addresses in the node list.
  - Copy the two `-ring` lines from /etc/hosts on {{primary}} to {{secondary}}, and start Pacemaker there.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        echo '{{node1_ip}} node1-ring' >> /etc/hosts
        echo '{{node2_ip}} node2-ring' >> /etc/hosts
        systemctl start pacemaker
wrongFixes:
  - description: Disabling fencing
    refusedBy: fencing-enabled
    steps: [{ on: "{{primary}}", run: crm_attribute --name stonith-enabled --update false }]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl -u corosync | grep -m 1 'failed to parse'
      output: ... [MAIN ] failed to parse ...
  cause: |
    corosync.conf has names instead of addresses, and the other team replaced /etc/hosts. Corosync
    resolves the names when it starts, so a running node never notices.
  prevention: |
    Put IP addresses in `ring0_addr`, so that the cluster does not depend on name resolution.
  source: https://github.com/clustervision/trinity/issues/318
