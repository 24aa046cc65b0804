#!/bin/bash
# Replays the WAL of a database that was not shut down cleanly, so that PAF accepts it.
[[ $(pg_controldata ~postgres/data) != *'shut down'* ]] || exit 0
runuser --login postgres --command 'pg_ctl -D data -l start.log -t 140 -o "-c listen_addresses=" start &&
    pg_ctl -D data -t 140 stop'
