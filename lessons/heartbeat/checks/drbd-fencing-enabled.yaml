check:
  command:
    description: DRBD has a fencing policy, in its configuration file and at run time
    on: nodes
    run: "{{run pacemaker/describe-drbd-fencing.sh}}"
    matches: policy resource-.* uses resource-
