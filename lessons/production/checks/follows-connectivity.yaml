# A resource leaves a node whose pingd is 0. On node1, the simulation leaves pingd undefined.
# Pass node1 as `banned` or as `allowed` to say what must happen there.
parameters: { description: null, agent: null, banned: node3, allowed: node2 }
check:
  placement:
    description: "{{description}}"
    resource: { agent: "{{agent}}" }
    if-attributes:
      - { name: pingd, value: null, on: node1 }
      - { name: pingd, value: 1, on: node2 }
      - { name: pingd, value: 0, on: node3 }
    banned-from: [node3, "{{banned}}"]
    allowed-on: [node2, "{{allowed}}"]
    runs-on: [node1, node2]
    simulate-on: node3
