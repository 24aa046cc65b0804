parameters: { name: null }
check:
  command:
    description: Every node has the multipath device /dev/mapper/{{name}}
    on: nodes
    run: ls /dev/mapper/{{name}} 2> /dev/null || { echo "The device does not exist."; exit 1; }
