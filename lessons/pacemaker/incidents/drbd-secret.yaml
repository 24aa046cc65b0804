format: 1
title: a shared secret that differs between the nodes
ticket: not-replicating
level: medium
lesson: drbd
plant:
  - on: nodes
    run: |
      sed -i 's/protocol C;/& cram-hmac-alg sha256; shared-secret "orders-Il1O0-2019";/' /etc/drbd.d/r0.res
      drbdadm adjust r0
  - on: "{{secondary}}"
    run: |
      sed -i s/Il1O0/I1lO0/ /etc/drbd.d/r0.res
      drbdadm disconnect r0
      drbdadm adjust r0
      until journalctl --dmesg | grep -q 'Authentication of peer failed'; do sleep 1; done
hints:
  - Look at /proc/drbd on both nodes. StandAlone means that DRBD has given up, and the kernel log says why.
  - The authentication fails. Compare r0.res on both nodes with a checksum, not by eye.
  - Give both nodes the same `shared-secret`, and run `drbdadm adjust r0` on both.
repair:
  common:
    - { on: "{{secondary}}", run: sed -i s/I1lO0/Il1O0/ /etc/drbd.d/r0.res }
    - { on: nodes, run: drbdadm adjust r0 }
wrongFixes:
  - description: Reconnecting without changing anything
    refusedBy: replication
    steps: [{ on: nodes, run: drbdadm adjust r0 && sleep 5 }]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: journalctl --dmesg | grep -m 1 Authentication
      output: ... Authentication of peer failed
  cause: |
    Somebody typed the secret on each node, and swapped two characters. DRBD checks it only when it
    connects, so the mistake showed at the next reconnection.
  prevention: |
    Edit r0.res on one node, and copy it to the other.
  source: https://manpages.debian.org/trixie/drbd-utils/drbd.conf-8.4.5.en.html
