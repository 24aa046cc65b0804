#!/bin/bash
# Rewinds the database and starts the cluster, unless Pacemaker runs on this node.
# After an interrupted drill, the crash or the failover may still be to come.
while systemctl is-active --quiet crash-primary; do sleep 1; done
if ! systemctl is-active --quiet pacemaker; then
    until /usr/lib/postgresql/17/bin/pg_isready -q -h {{vip2}}; do sleep 3; done
    # pg_rewind leaves backup_label. The unit lets it finish if this script is interrupted.
    while systemctl is-active --quiet pg-rewind; do sleep 1; done
    [ -e ~postgres/data/backup_label ] || [ -e ~postgres/data/standby.signal ] ||
        systemd-run --wait --collect --unit=pg-rewind --uid=postgres pg_rewind -D ~postgres/data \
            --source-server='host={{vip2}} user=replicator dbname=postgres' || exit 1
    systemctl start pacemaker
fi
