format: 1
title: a firewall that blocks Corosync, and then DRBD as well
ticket: missing-node
level: hard
lesson: first-cluster
plant:
  - on: "{{secondary}}"
    run: |
      systemctl stop pacemaker corosync
      cat > /etc/nftables.conf <<END
      flush ruleset
      table inet filter {
          chain input {
              type filter hook input priority filter;
              iifname {{device}} jump cluster-network
          }
          chain output {
              type filter hook output priority filter;
              oifname {{device}} tcp dport 1024-9999 drop
          }
          chain cluster-network {
              meta l4proto icmp accept
              tcp dport { 22, 80 } accept
              drop
          }
      }
      END
      systemctl enable --quiet --now nftables
      systemctl start pacemaker
crash: ["{{secondary}}"]
hints:
  - Start at the lowest layer. What does `corosync-cfgtool -s` say on {{secondary}}? When the node is back, check the layers above it too.
  - The firewall allows only ping, SSH and HTTP. Corosync needs UDP port 5405, and DRBD needs TCP port 7789 in both directions.
  - In /etc/nftables.conf on {{secondary}}, accept all traffic from and to the other node before the drop rules. Then reload nftables.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        nodes='{ {{node1_ip}}, {{node2_ip}} }'
        sed -i -e "/hook input/a ip saddr $nodes accept" \
            -e "/hook output/a ip daddr $nodes accept" /etc/nftables.conf
        systemctl reload nftables
wrongFixes:
  - description: Opening only Corosync's port
    refusedBy: replication
    steps:
      - on: "{{secondary}}"
        run: sed -i '/l4proto/a udp dport 5405 accept' /etc/nftables.conf && systemctl reload nftables
debrief:
  evidence:
    - on: "{{secondary}}"
      run: nft list chain inet filter cluster-network
      output: |
        tcp dport { 22, 80 } accept
        drop
  cause: |
    A new firewall allowed only the ports of the application. The missing node hid the second fault:
    once Corosync works, the cluster looks healthy, but DRBD still replicates nothing.
  prevention: |
    List every port that the nodes use between each other. After a repair, check each layer, not
    only the one that raised the alert.
  source: https://github.com/MicrosoftDocs/SupportArticles-docs/blob/0e222d26f604c0cbee470ca188f5fb4b9f0c5b35/support/azure/virtual-machines/linux/troubleshoot-unexpected-node-reboots-pacemaker-suse.md
