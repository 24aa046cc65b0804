check:
  command:
    description: DRBD runs drbd-peer-outdater when it loses its peer
    on: nodes
    run: |
      program=$(drbdadm --dry-run fence-peer r0 2> /dev/null | grep -oP '^/bin/sh -c \K[^\\ ]+')
      [ -n "$program" ] || { echo "r0 has no fence-peer handler."; exit 1; }
      echo "The handler is $program."
    matches: /drbd-peer-outdater\.
