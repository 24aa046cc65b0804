#!/bin/bash
# Prints the nodes to which this server streams its WAL.
local-sql <<END
SELECT CASE WHEN pg_is_in_recovery() THEN 'This server is a standby.'
    ELSE 'The primary streams to ' || coalesce(string_agg(DISTINCT application_name, ' and '), 'no node') || '.' END
FROM pg_stat_get_wal_senders() sender JOIN pg_stat_get_activity(NULL) USING (pid)
WHERE sender.state = 'streaming' AND application_name ~ '^node[123]$' AND application_name <> '$HOSTNAME'
    -- A diverged standby streams for a moment at each retry, but has replayed more than it was sent.
    AND replay_lsn <= sent_lsn
END
