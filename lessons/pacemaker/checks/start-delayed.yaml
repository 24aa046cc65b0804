parameters: { seconds: "30" }
check:
  command:
    description: An ExecStartPre command keeps Corosync from starting during the first {{seconds}} seconds
    on: nodes
    run: "{{run check-configured-start-delay.sh}} {{seconds}}"
