#!/bin/bash
# Checks that PAF compares the greater of the received and replayed WAL positions.
expression=$(sed -n "s/^ *my .pg_last_wal_receive_lsn *= *['\"]\(.*\)['\"];.*/\1/p" \
    /usr/lib/ocf/resource.d/heartbeat/pgsqlms)
echo "The agent compares ${expression:-an expression that halab cannot find}."
# Let PostgreSQL evaluate the expression with each of the two positions ahead.
substitute() {
    local sql=${expression//"pg_last_wal_receive_lsn()"/"'0/$1'::pg_lsn"}
    echo "${sql//"pg_last_wal_replay_lsn()"/"'0/$2'::pg_lsn"}"
}
result=$(local-sql <<< "SELECT $(substitute 1 2), $(substitute 2 1)") || { echo "$result"; exit 1; }
[ "$result" = '0/2|0/2' ]
