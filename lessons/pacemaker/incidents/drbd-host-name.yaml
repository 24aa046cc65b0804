format: 1
title: a DRBD configuration that does not name the node
ticket: not-replicating
level: medium
lesson: drbd
plant:
  - on: "{{secondary}}"
    run: |
      crm_standby --update on
      crm_resource --wait
      sed -i -E 's/on (node[12])/on \1.halab.test/' /etc/drbd.d/r0.res
      crm_standby --delete
      crm_resource --wait
hints:
  - DRBD is not running on {{secondary}}. Read the failed action, and try `drbdadm dump r0` there.
  - drbdadm looks for an `on` section whose name equals the output of `uname -n`.
  - Remove the domain from both `on` sections in r0.res on {{secondary}}, and run `crm_resource --cleanup`.
repair:
  common:
    - on: "{{secondary}}"
      run: |
        sed -i 's/\.halab\.test//' /etc/drbd.d/r0.res
        crm_resource --cleanup
otherRepairs:
  - description: Naming the peers by address, with floating sections
    steps:
      - on: nodes
        run: |
          perl -0pi -e 's/on \S+\s*\{\s*address\s+(\S+);\s*\}/floating $1;/g' /etc/drbd.d/r0.res
          grep --quiet floating /etc/drbd.d/r0.res
      - { on: node1, run: crm_resource --cleanup }
wrongFixes:
  - description: Cleaning up the failure, and nothing else
    refusedBy: replication
    steps: [{ on: node1, run: crm_resource --cleanup && crm_resource --wait }]
debrief:
  evidence:
    - on: "{{secondary}}"
      run: drbdadm status r0
      output: "'r0' not defined in your config (for this host)."
  cause: |
    A new template wrote fully qualified names into r0.res, but the node calls itself {{secondary}}.
    DRBD kept running until its next restart, and then found no section for this host.
  prevention: |
    Run `drbdadm --dry-run adjust r0` after every change to the file.
  source: https://github.com/hwameistor/local-storage/issues/117
