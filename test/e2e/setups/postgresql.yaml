- name: standbys-commit-locally
  task: synchronous
  expected: failed
  why: The standbys have synchronous_commit=local, so commits stop waiting after a failover.
  apply:
  - 'on':
    - node1
    - node2
    - node3
    run: |
      q() { sudo -iu postgres psql -XAt -v ON_ERROR_STOP=1 <<<"$1"; }
      r=$(q "SELECT pg_is_in_recovery();")
      if [ "$r" = f ]; then exit 0; fi
      q "ALTER SYSTEM SET synchronous_commit = local; SELECT pg_reload_conf();"
      sleep 2
      test "$(q "SHOW synchronous_commit;")" = local
  - 'on':
    - node1
    - node2
    - node3
    run: |
      q() { sudo -iu postgres psql -XAt -v ON_ERROR_STOP=1 <<<"$1"; }
      q "ALTER SYSTEM RESET synchronous_commit; SELECT pg_reload_conf();"
