# Every NFS client notices a restart of the server before the grace period ends.
check:
  command:
    description: The NFS lease time is no longer than the grace period
    on: nodes
    run: "{{run pacemaker/check-nfs-lease.sh}}"
