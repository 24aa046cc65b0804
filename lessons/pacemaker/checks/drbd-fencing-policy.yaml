check:
  command:
    description: DRBD uses the policy resource-and-stonith, in its configuration file and at run time
    on: nodes
    run: "{{run describe-drbd-fencing.sh}}"
    matches: policy resource-and-stonith, .* uses resource-and-stonith
