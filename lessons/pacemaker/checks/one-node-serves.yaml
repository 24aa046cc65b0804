check:
  command:
    description: Exactly one node has the virtual IP, the mounted disk and Apache
    on: one-node
    run: "{{run report-web-service.sh}}"
    matches: "address: yes, disk: yes, apache: yes, DRBD: Primary"
