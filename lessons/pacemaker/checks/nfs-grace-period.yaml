# The NFS server's grace period is short enough for a drill.
check:
  command:
    description: The NFS grace period is 20 s or less on each node
    on: nodes
    run: echo "The grace period is $(nfsconf --get nfsd grace-time || echo 90) s."
    matches: ' is (1?[0-9]|20) s'
