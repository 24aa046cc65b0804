#!/bin/bash
# Prints the standbys for which this server would wait as the primary, or why it would not wait.
local-sql <<END
SELECT CASE
    WHEN names = '' THEN 'synchronous_standby_names is empty.'
    WHEN names IS DISTINCT FROM (SELECT setting FROM pg_file_settings WHERE lower(name) = 'synchronous_standby_names' AND applied)
        THEN 'The configuration files and the running server differ in synchronous_standby_names.'
    WHEN substring(names FROM '(\d+)\s*\(')::int > 1 THEN 'Commits would stop if one standby failed: ' || names
    WHEN names !~ '\*' AND NOT names || ' $HOSTNAME' ~* ALL (ARRAY['\mnode1\M', '\mnode2\M', '\mnode3\M'])
        THEN 'The list lacks another node: ' || names
    WHEN current_setting('synchronous_commit') NOT IN ('on', 'remote_apply')
        THEN 'synchronous_commit is ' || current_setting('synchronous_commit') || '.'
    WHEN current_setting('fsync') = 'off' THEN 'fsync is off.'
    ELSE 'Commits wait for ' || names || '.' END
FROM current_setting('synchronous_standby_names') names
END
