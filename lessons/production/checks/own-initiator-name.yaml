check:
  command:
    description: Every node uses its own initiator name
    on: nodes
    run: "{{run check-initiator-name.sh}}"
