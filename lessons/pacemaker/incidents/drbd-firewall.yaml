format: 1
title: a firewall that drops DRBD's packets
ticket: not-replicating
level: easy
lesson: drbd
plant:
  - on: "{{secondary}}"
    run: |
      sed -i '/hook input/a\\t\ttcp dport 7000-7999 drop\n\t\ttcp sport 7000-7999 drop' /etc/nftables.conf
      systemctl enable --quiet --now nftables
hints:
  - Look at /proc/drbd on both nodes. Each waits for the other, so test the path between them.
  - DRBD uses TCP port 7789. Look at `nft list ruleset` on both nodes.
  - Remove the TCP rules from /etc/nftables.conf on {{secondary}}, and reload nftables.
crash: ["{{secondary}}"]
repair:
  common:
    - on: "{{secondary}}"
      run: |
        sed -i /7000-7999/d /etc/nftables.conf
        systemctl reload nftables
otherRepairs:
  - description: Disabling the firewall
    steps: [{ on: "{{secondary}}", run: systemctl disable --now nftables }]
wrongFixes:
  - description: Deleting DRBD's fencing constraint
    refusedBy: replication
    steps:
      - on: node1
        run: cibadmin --delete --xpath "//rsc_location[starts-with(@id, 'drbd-fence-by-handler')]"
debrief:
  evidence:
    - on: "{{primary}}"
      run: journalctl --dmesg | grep 'peer( Secondary -> Unknown )' | tail -n 1
      output: "... peer( Secondary -> Unknown ) ..."
  cause: |
    A firewall rule on {{secondary}} dropped DRBD's port. Pacemaker showed no error, because a
    disconnected DRBD is still running. The cluster had no current copy to fail over to.
  prevention: |
    Monitor DRBD's connection state separately from the cluster, as this site did.
  source: https://linbit.com/drbd-user-guide/users-guide-drbd-8-4/
