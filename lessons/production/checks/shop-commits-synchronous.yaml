check:
  command:
    description: The commits of the user shop wait until a standby has flushed them
    on: storage
    run: shop-sql 2>&1 <<< "SELECT 'synchronous_commit is ' || current_setting('synchronous_commit') || '.'"
    matches: synchronous_commit is (on|remote_apply)
