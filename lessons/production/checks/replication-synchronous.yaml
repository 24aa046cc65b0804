check:
  command:
    description: As the primary, each node would wait for either of the other two
    on: nodes
    run: "{{run describe-synchronous-standbys.sh}}"
    matches: Commits wait for
