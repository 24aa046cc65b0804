check:
  command:
    description: Corosync encrypts its traffic with a key that only root can read
    on: nodes
    run: "{{run check-encryption.sh}}"
