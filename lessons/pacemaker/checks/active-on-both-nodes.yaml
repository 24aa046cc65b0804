# Describes a forbidden state for a drill. `output` is a part of what report-web-service.sh prints.
parameters: { state: null, output: null }
check:
  command:
    description: "{{state}} on both nodes"
    on: nodes
    run: "{{run report-web-service.sh}}"
    matches: "{{output}}"
