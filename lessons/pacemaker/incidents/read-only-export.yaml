format: 1
title: an export that became read-only through a typo
ticket: share-errors
level: easy
lesson: nfs-export
plant:
  - on: "{{primary}}"
    run: |
      crm_resource --resource share --set-parameter options --parameter-value sync,no_subtree_check,no_wdelay
      crm_resource --wait
hints:
  - Write to /mnt/share on storage, and read the error. Is the restriction on the client or on the server?
  - Look at `exportfs -v` on the active node. An export is read-only unless it says otherwise.
  - Add `rw` to the parameter `options` of the resource `share`.
repair:
  pcs: [{ on: node1, run: "pcs resource update share options=rw,sync,no_subtree_check" }]
  crmsh: [{ on: node1, run: "crm resource param share set options rw,sync,no_subtree_check" }]
wrongFixes:
  - description: Changing the export by hand with exportfs
    refusedBy: switchover
    steps: [{ on: "{{primary}}", run: "exportfs -o rw,sync,no_subtree_check,fsid=1 {{network}}/{{prefix}}:/srv/data/share" }]
debrief:
  evidence:
    - on: storage
      run: timeout 10 touch /mnt/share/test
      output: ... Read-only file system
  cause: |
    Somebody added an export option, and dropped `rw` by mistake: setting a parameter replaces its whole
    value. The monitor only tests that the directory is exported.
  prevention: |
    Print a parameter before you change it, and test from a client afterwards.
  source: https://manpages.debian.org/trixie/nfs-kernel-server/exports.5.en.html
