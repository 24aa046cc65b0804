#!/bin/bash
# Does what the lesson "postgresql" tells an administrator to do after a node has restarted.
# It is for tests only: pg_rewind destroys data that a person should save first.
set -e
PATH=/usr/lib/postgresql/17/bin:$PATH
cd ~postgres

run_as_postgres() { HOME=$PWD setpriv --reuid=postgres --regid=postgres --clear-groups "$@"; }

# Succeeds if another node is the primary, or becomes the primary within two minutes.
wait_for_new_primary() {
  SECONDS=0
  until pg_isready -q -h '{{vip2}}'; do
    ((SECONDS < 120)) || return 1
    pg_isready -q -h node1 || pg_isready -q -h node2 || pg_isready -q -h node3 || return 1
    sleep 5
  done
}

until ping -c 1 -W 2 storage &> /dev/null; do sleep 3; done
if [ ! -e data/standby.signal ] && wait_for_new_primary; then
  run_as_postgres pg_rewind -D data --source-server='host={{vip2}} user=replicator dbname=postgres'
elif [[ $(pg_controldata data) != *'shut down'* ]]; then
  run_as_postgres pg_ctl -D data -t 300 -o '-c listen_addresses=' start
  run_as_postgres pg_ctl -D data -t 300 stop
fi
systemctl start pacemaker
