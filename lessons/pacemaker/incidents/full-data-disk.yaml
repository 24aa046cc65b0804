format: 1
title: a full file system
ticket: orders-failing
level: easy
lesson: monitor-tuning
values:
  file: [tmp/export.partial, www/.cache/thumbnails.tmp]
plant:
  - on: "{{primary}}"
    run: |
      cd /srv/data
      mkdir -p "$(dirname {{file}})"
      # fallocate fails when the disk is full, but keeps what it has allocated.
      fallocate --length 1T {{file}} 2> /dev/null || true
      # Fill the last block of the records, so that the next one needs a new block.
      yes '' | head -c 100000 >> records/all.txt 2> /dev/null || true
hints:
  - The cluster monitors only what its agents test. Send an order with `curl 'http://{{vname}}/keep?1'`, and read Apache's error log.
  - Run `df` on the active node, and find the largest file with `du -ax /srv/data | sort -n`.
  - Delete /srv/data/{{file}}.
repair:
  common: [{ on: "{{primary}}", run: "rm /srv/data/{{file}}" }]
wrongFixes:
  - description: Emptying the file of records too
    refusedBy: records
    steps:
      - on: "{{primary}}"
        run: rm /srv/data/{{file}} && truncate --size 0 /srv/data/records/all.txt
debrief:
  evidence:
    - on: "{{primary}}"
      run: grep -m 1 'No space' /var/log/apache2/error.log
      output: ... No space left on device
  cause: |
    A temporary file filled the replicated file system. The monitors only test that it is mounted and
    that Apache's status page loads. A failover would not have helped, because both nodes have the same data.
  prevention: |
    Monitor free space. Add a check from outside the cluster that does what a customer does.
  source: https://github.com/ClusterLabs/PAF/issues/188
