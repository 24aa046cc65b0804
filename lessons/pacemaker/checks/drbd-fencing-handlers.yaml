check:
  command:
    description: DRBD runs crm-fence-peer.sh when it loses its peer, and crm-unfence-peer.sh after a resync
    on: nodes
    run: |
      for pair in fence-peer:crm-fence-peer.sh after-resync-target:crm-unfence-peer.sh; do
          handler=${pair%:*}
          program=$(drbdadm --dry-run $handler r0 | grep -oP '^/bin/sh -c \K[^\\ ]+')
          [ -n "$program" ] || { echo "r0 has no $handler handler."; exit 1; }
          [ "${program##*/}" = "${pair#*:}" ] || { echo "The $handler handler is $program."; exit 1; }
          [ -x "$program" ] || { echo "$program is missing or not executable."; exit 1; }
      done
      echo "Both handlers are configured."
