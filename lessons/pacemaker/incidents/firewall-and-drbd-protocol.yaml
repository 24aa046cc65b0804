format: 1
title: a firewall that drops DRBD's packets, and protocols that differ behind it
ticket: not-replicating
level: hard
lesson: drbd
plant:
  - on: "{{secondary}}"
    run: |
      sed -i '/hook input/a\\t\ttcp dport 7000-7999 drop\n\t\ttcp sport 7000-7999 drop' /etc/nftables.conf
      systemctl enable --quiet --now nftables
      timeout 90 sh -c 'until drbdadm cstate r0 | grep -q WFConnection; do sleep 1; done'
      sed -i 's/protocol C/protocol B/' /etc/drbd.d/r0.res
      drbdadm disconnect r0
      drbdadm adjust r0
resolved:
  - command:
      description: DRBD acknowledges a write only when both disks have it
      on: nodes
      run: drbdsetup show --show-defaults r0 | grep -qE 'protocol\s+C'
hints:
  - Look at /proc/drbd on both nodes. Each waits for the other, so test the path between them. If the state changes after your repair, read the kernel log.
  - A firewall drops TCP port 7789. Behind it, the nodes disagree about a setting. Compare r0.res on both nodes.
  - On {{secondary}}, remove the TCP rules from /etc/nftables.conf and reload nftables. Set `protocol C` in r0.res there, and run `drbdadm adjust r0` on both nodes.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        sed -i 's/protocol B/protocol C/' /etc/drbd.d/r0.res
        drbdadm adjust r0
    - &open-firewall
      on: "{{secondary}}"
      run: |
        sed -i /7000-7999/d /etc/nftables.conf
        systemctl reload nftables
wrongFixes:
  - description: Opening the firewall, and nothing else
    refusedBy: replication
    steps:
      - *open-firewall
      - on: "{{secondary}}"
        run: timeout 90 sh -c 'until journalctl --dmesg | grep -q "incompatible protocol"; do sleep 1; done'
  - description: Using protocol B on both nodes
    refusedBy: cause
    steps:
      - on: "{{primary}}"
        run: sed -i 's/protocol C/protocol B/' /etc/drbd.d/r0.res && drbdadm adjust r0
      - *open-firewall
debrief:
  evidence:
    - on: "{{secondary}}"
      run: nft list ruleset | grep dport
      output: tcp dport 7000-7999 drop
    - on: "{{secondary}}"
      run: drbdsetup show r0 | grep protocol
      output: protocol B;
  cause: |
    A firewall rule on {{secondary}} dropped DRBD's port. Somebody blamed a slow network, tried
    protocol B on that node and left it there. DRBD compares the protocols only when it connects, so
    the first fault hid the second.
  prevention: |
    Undo each experiment that does not help before you try the next one. Protocol B is no repair: it
    acknowledges a write that is only in the peer's memory, so a power failure can lose orders.
  source: https://manpages.debian.org/trixie/drbd-utils/drbd.conf-8.4.5.en.html
