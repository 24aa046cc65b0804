format: 1
title: a connectivity rule, and a firewall that drops the replies to ping
ticket: failed-switchover
level: hard
lesson: failover-policy
plant:
  - on: "{{secondary}}"
    run: |
      sed -i '/hook input/a\\t\ticmp type echo-reply drop' /etc/nftables.conf
      systemctl enable --quiet --now nftables
  - on: "{{primary}}"
    run: |
      crm configure load update - <<END
      primitive uplink ocf:pacemaker:ping params host_list={{storage_ip}} attempts=2 dampen=1s \
          op monitor interval=15s timeout=60s op start timeout=60s op stop timeout=20s
      clone uplink-clone uplink
      END
      crm_resource --wait
      crm configure location web-needs-uplink web rule -inf: not_defined pingd or pingd lt 1
      crm_standby --update on
crash: ["{{secondary}}"]
resolved:
  - command:
      description: The nodes do not test their connectivity by pinging only themselves
      on: nowhere
      run: |
        cibadmin --query --xpath "//nvpair[@name='host_list']" |
            grep -E 'value="( ?(localhost|127[.0-9]+|node[12]|{{node1_ip}}|{{node2_ip}}))+"'
hints:
  - No action has failed, so Pacemaker has decided not to start the group. Look at the constraints, and at the node attributes (`crm_mon -1 -A`).
  - A rule needs the attribute `pingd`, which is 0 on {{secondary}}. Ping the host yourself, and watch with `tcpdump -ni {{device}} icmp`.
  - Remove the `echo-reply` rule from /etc/nftables.conf on {{secondary}}, reload nftables, and take {{primary}} out of standby.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        sed -i /echo-reply/d /etc/nftables.conf
        systemctl reload nftables
        crm_standby --node {{primary}} --delete
wrongFixes:
  - description: Letting the nodes ping themselves
    refusedBy: cause
    steps:
      - on: "{{primary}}"
        run: |
          crm_resource --resource uplink --set-parameter host_list --parameter-value 127.0.0.1
          crm_standby --delete
debrief:
  evidence:
    - on: "{{secondary}}"
      run: attrd_updater --query --name pingd
      output: name="pingd" host="{{secondary}}" value="0"
    - on: "{{secondary}}"
      run: nft list ruleset | grep icmp
      output: icmp type echo-reply drop
  cause: |
    A location rule keeps the shop away from a node that cannot ping the clients' network. A new
    firewall rule on {{secondary}} dropped the replies. Each change was harmless without the other.
  prevention: |
    Monitor the attribute `pingd` on every node, and document that the cluster depends on ICMP.
  source: https://clusterlabs.org/pacemaker/doc/en-US/Pacemaker/2.0/html/Pacemaker_Explained/_moving_resources_due_to_connectivity_changes.html
