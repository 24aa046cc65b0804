format: 1
title: a firewall that drops Corosync's packets
ticket: missing-node
level: easy
lesson: first-cluster
plant:
  - on: "{{secondary}}"
    run: |
      systemctl stop pacemaker corosync
      sed -i '/hook input/a\\t\tudp dport 1024-9999 drop' /etc/nftables.conf
      systemctl enable --quiet --now nftables
      systemctl start pacemaker
crash: ["{{secondary}}"]
hints:
  - Start at the lowest layer. Does Corosync run on {{secondary}}, and what does `corosync-cfgtool -s` say about its link?
  - Ping works, but Corosync uses UDP port 5405. Look at `nft list ruleset`.
  - Remove the UDP rule from /etc/nftables.conf on {{secondary}}, and reload nftables.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        sed -i '/udp dport/d' /etc/nftables.conf
        systemctl reload nftables
otherRepairs:
  - description: Keeping the rule, and opening Corosync's port before it
    steps:
      - on: "{{secondary}}"
        run: |
          sed -i '/hook input/a udp dport 5405 accept' /etc/nftables.conf
          systemctl reload nftables
wrongFixes:
  - description: Flushing the rules without changing the file
    refusedBy: crash
    steps: [{ on: "{{secondary}}", run: nft flush ruleset }]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: corosync-cfgtool -s
      output: "nodeid: ... disconnected"
    - on: "{{secondary}}"
      run: nft list ruleset | grep udp
      output: udp dport 1024-9999 drop
  cause: |
    A hardening rule dropped UDP port 5405. {{secondary}} formed a membership of its own and waited
    there, because `two_node` implies `wait_for_all`. Without that, it would have fenced {{primary}}.
  prevention: |
    Give the team that manages the firewall a list of the cluster's ports, and let them test a node's
    return before they close the change.
  source: https://github.com/MicrosoftDocs/SupportArticles-docs/blob/0e222d26f604c0cbee470ca188f5fb4b9f0c5b35/support/azure/virtual-machines/linux/troubleshoot-unexpected-node-reboots-pacemaker-suse.md
