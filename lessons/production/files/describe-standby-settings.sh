#!/bin/bash
# Prints what would keep this server from following a new primary or from being rewound.
local-sql <<END
SELECT CASE
    WHEN current_setting('data_directory') <> '/var/lib/postgresql/data'
        THEN 'The data directory is not /var/lib/postgresql/data.'
    WHEN current_setting('listen_addresses') !~ '\*|0\.0\.0\.0'
        THEN 'listen_addresses does not cover an address that arrives later.'
    WHEN current_setting('primary_conninfo') !~ '\m{{vip2}}\M'
        THEN 'primary_conninfo does not name {{vip2}}.'
    WHEN current_setting('primary_conninfo') !~ 'application_name=$HOSTNAME\M'
        THEN 'primary_conninfo lacks application_name=$HOSTNAME.'
    WHEN current_setting('primary_conninfo') ~ 'keepalives\W+0'
        THEN 'primary_conninfo turns TCP keepalives off.'
    WHEN coalesce(substring(current_setting('primary_conninfo') FROM 'keepalives_idle\W+([1-9]\d*)')::int,
            $(< /proc/sys/net/ipv4/tcp_keepalive_time)) > 60
        THEN 'TCP keepalives begin after more than a minute. Set keepalives_idle in primary_conninfo.'
    WHEN 'on' NOT IN (current_setting('data_checksums'), current_setting('wal_log_hints'))
        THEN 'Neither data checksums nor wal_log_hints are on.'
    WHEN current_setting('wal_keep_size') = '0' THEN 'wal_keep_size is 0.'
    WHEN NOT (SELECT bool_and(has_function_privilege('replicator', name, 'execute')) FROM unnest(ARRAY[
        'pg_ls_dir(text,bool,bool)', 'pg_stat_file(text,bool)',
        'pg_read_binary_file(text)', 'pg_read_binary_file(text,int8,int8,bool)']) name)
        THEN 'replicator may not execute all four file functions.'
    WHEN NOT pg_is_in_recovery() THEN 'The server is ready.'
    WHEN pg_is_wal_replay_paused() THEN 'The replay of the WAL is paused.'
    ELSE 'The server is ready.' END
END
