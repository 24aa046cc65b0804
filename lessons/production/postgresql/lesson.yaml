# yaml-language-server: $schema=../../lesson.schema.json
format: 1
id: postgresql
title: PostgreSQL with streaming replication
minutes: 75
memory: 768
requires: [redundant-links, placement]
entry:
  - fencing: { proven: false }
start:
  description: Installing the replication password and the tools that count lost commits
  steps:
    - on: all
      run: |
        # Debian leaves the server programs out of PATH, and starts the others through a slow wrapper.
        ln -sf /usr/lib/postgresql/17/bin/{initdb,pg_basebackup,pg_controldata,pg_ctl,pg_rewind,psql} /usr/local/bin/
    - on: nodes
      run: |
        # Each node derives the same password from Corosync's key, so no secret crosses the network.
        if [ ! -s ~postgres/.pgpass ]; then
            set -o pipefail
            key=$(sed -n 's/^\s*keyfile\s*:\s*//p' /etc/corosync/corosync.conf)
            hash=$(cat - "${key:-/etc/corosync/authkey}" <<< replicator | sha256sum)
            install -m 600 -o postgres -g postgres /dev/null ~postgres/.pgpass
            echo "*:*:*:replicator:${hash:0:32}" > ~postgres/.pgpass
        fi
        cat > /usr/local/sbin/crash-primary <<'EOF'
        #!/bin/bash
        # Blocks replication for five seconds, and then halts this node. Fencing restarts it.
        set -e
        [[ $(ip -brief address) == *' {{vip2}}/'* ]] ||
            { echo "This node does not have {{vip2}}. Run the command on the primary." >&2; exit 1; }
        # Recent changes to configuration files must survive the crash.
        sync
        cat > /run/lag.nft <<END
        table ip lag {
            chain output {
                type filter hook output priority 0
                tcp sport 5432 ip daddr != {{storage_ip}} drop
            }
        }
        END
        systemd-run --quiet --unit=crash-primary sh -ec 'nft -f /run/lag.nft; sleep 5; busybox halt -n -f'
        EOF
        cat > /usr/local/sbin/local-sql <<'EOF'
        #!/bin/sh
        # Runs the SQL on standard input as postgres, and prints only the values.
        exec setpriv --reuid=postgres --regid=postgres --clear-groups \
            /usr/local/bin/psql -XqAt -v ON_ERROR_STOP=1 2>&1
        EOF
        chmod +x /usr/local/sbin/{crash-primary,local-sql}
    - on: storage
      run: |
        cat > /usr/local/bin/shop-sql <<'EOF'
        #!/bin/sh
        # Runs the SQL on standard input as shop. The TCP settings detect a dead server.
        exec /usr/local/bin/psql -XqAtw -v ON_ERROR_STOP=1 'host={{vip2}} user=shop dbname=postgres
            gssencmode=disable connect_timeout=5 keepalives_idle=2 keepalives_interval=2 tcp_user_timeout=10000'
        EOF
        cat > /usr/local/bin/place-orders <<'EOF'
        #!/bin/sh
        # Commits orders, and records the ID and the timeline of each.
        # psql prints a row only after the server has acknowledged the commit.
        exec shop-sql >> /var/lib/acknowledged-orders <<END
        INSERT INTO orders (id) VALUES (gen_random_uuid())
        RETURNING id, (pg_split_walfile_name(pg_walfile_name(pg_current_wal_lsn()))).timeline_id
        \watch interval=0.2
        END
        EOF
        cat > /usr/local/bin/count-orders <<'EOF'
        #!/bin/bash
        # Counts the acknowledged orders of each timeline, and those that the database lacks.
        set -e
        [ -s /var/lib/acknowledged-orders ] || { echo "No order has been acknowledged yet."; exit 1; }
        # Read the file first, or an order that is placed during the query would count as lost.
        acknowledged=$(< /var/lib/acknowledged-orders)
        stored=$(shop-sql <<< 'SELECT id FROM orders')
        awk -F'|' '
            NF == 1 { stored[$1] }
            NF == 2 { total[$2]++; lost[$2] += !($1 in stored); if ($2 > last) last = $2 }
            END {
                for (t = 1; t <= last; t++)
                    if (t in total) printf "Timeline %d: %d acknowledged, %d lost.\n", t, total[t], lost[t]
            }' <<< "$stored"$'\n'"$acknowledged"
        EOF
        chmod +x /usr/local/bin/{shop-sql,place-orders,count-orders}
        cat > /etc/systemd/system/orders.service <<'EOF'
        [Unit]
        Description=Client that places orders
        StartLimitIntervalSec=0

        [Service]
        ExecStart=/usr/local/bin/place-orders
        RuntimeDirectory=orders
        RuntimeDirectoryPreserve=restart
        Restart=always
        RestartSec=2
        EOF
tasks:
  - id: replication
    title: Replicate a database to two standbys
    timeout: 90
    checks:
      - command: &streaming
          description: The primary streams its WAL to both other nodes
          on: one-node
          run: |
            local-sql <<END
            SELECT CASE WHEN pg_is_in_recovery() THEN 'This server is a standby.'
                ELSE 'The primary streams to ' || coalesce(string_agg(DISTINCT application_name, ' and '), 'no node') || '.' END
            FROM pg_stat_get_wal_senders() sender JOIN pg_stat_get_activity(NULL) USING (pid)
            WHERE sender.state = 'streaming' AND application_name ~ '^node[123]$' AND application_name <> '$HOSTNAME'
            END
          matches: streams to node\d and node\d
      - command: &settings
          description: Every server can follow a new primary at {{vip2}}, and can be repaired after a crash
          on: nodes
          run: |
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
          matches: The server is ready
      - command: &client
          description: The user shop can read and write the table orders at {{vip2}}
          on: storage
          run: |
            shop-sql 2>&1 <<END
            EXPLAIN INSERT INTO orders (id) VALUES (gen_random_uuid()) RETURNING id \g /dev/null
            SELECT CASE WHEN current_setting('transaction_read_only')::bool THEN 'The connection is read-only.'
                WHEN relpersistence <> 'p' THEN 'The table is unlogged, so it is not replicated.'
                ELSE 'The table is writable.' END
            FROM pg_class WHERE oid = 'orders'::regclass
            END
          matches: The table is writable
    hints:
      - Run initdb only on the primary. A standby must be a copy of it, and needs primary_conninfo and the file standby.signal.
      - Add {{vip2}} to node1 by hand, and allow replicator and shop in pg_hba.conf. `journalctl -t postgres` shows why a connection fails.
      - |
        On all three nodes:

        ```text on=nodes
        $ sudo -iu postgres tee node.conf <<END
        primary_conninfo = 'host={{vip2}} user=replicator \
        keepalives_idle=10 keepalives_interval=5 application_name=$(hostname)'
        END
        ```

        Create the primary:

        ```
        node1$ sudo -iu postgres initdb -D data --data-checksums --wal-segsize=1 \
            --auth-local=peer --auth-host=scram-sha-256
        node1$ sudo -iu postgres tee -a data/postgresql.conf <<END
        listen_addresses = '*'
        log_destination = syslog
        shared_buffers = 16MB
        wal_keep_size = 64MB
        wal_receiver_timeout = 20s
        include '../node.conf'
        END
        node1$ sudo -iu postgres tee -a data/pg_hba.conf <<END
        host replication all samehost reject
        host replication,postgres replicator {{network}}/{{prefix}} scram-sha-256
        host postgres shop {{storage_ip}}/32 trust
        END
        node1$ sudo -iu postgres pg_ctl -D data -l start.log start
        node1$ sudo ip address add {{vip2}}/{{prefix}} dev {{device}}
        ```

        Create the users and the table:

        ```
        node1$ sudo -iu postgres psql <<'END'
        \set password `cut -d: -f5 .pgpass`
        CREATE USER replicator REPLICATION PASSWORD :'password';
        GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean),
            pg_stat_file(text, boolean), pg_read_binary_file(text),
            pg_read_binary_file(text, bigint, bigint, boolean) TO replicator;
        CREATE USER shop;
        CREATE TABLE orders (id uuid PRIMARY KEY);
        GRANT SELECT, INSERT ON orders TO shop;
        END
        ```

        Create the standbys:

        ```
        node2$ sudo -iu postgres pg_basebackup -D data --checkpoint=fast \
            -h {{vip2}} -U replicator
        node2$ sudo -iu postgres touch data/standby.signal
        node2$ sudo -iu postgres pg_ctl -D data -l start.log start
        node3$ sudo -iu postgres pg_basebackup -D data --checkpoint=fast \
            -h {{vip2}} -U replicator
        node3$ sudo -iu postgres touch data/standby.signal
        node3$ sudo -iu postgres pg_ctl -D data -l start.log start
        ```
    solution:
      common:
        - on: nodes
          run: |
            if cibadmin --query --xpath "//primitive[@type='pgsqlms']" > /dev/null 2>&1; then
                echo "Pacemaker already manages the database. Reset the lesson to start again." >&2
                exit 1
            fi
            # Remove any earlier attempt.
            if pgrep -x postgres > /dev/null; then sudo -iu postgres pg_ctl -D data -m immediate stop; fi
            rm -rf ~postgres/data
            ip address flush to {{vip2}}/32
            sudo -iu postgres tee node.conf <<END
            primary_conninfo = 'host={{vip2}} user=replicator \
            keepalives_idle=10 keepalives_interval=5 application_name=$(hostname)'
            END
        - on: node1
          run: |
            sudo -iu postgres initdb -D data --data-checksums --wal-segsize=1 \
                --auth-local=peer --auth-host=scram-sha-256
            sudo -iu postgres tee -a data/postgresql.conf <<END
            listen_addresses = '*'
            log_destination = syslog
            shared_buffers = 16MB
            wal_keep_size = 64MB
            wal_receiver_timeout = 20s
            include '../node.conf'
            END
            sudo -iu postgres tee -a data/pg_hba.conf <<END
            host replication all samehost reject
            host replication,postgres replicator {{network}}/{{prefix}} scram-sha-256
            host postgres shop {{storage_ip}}/32 trust
            END
            sudo -iu postgres pg_ctl -D data -l start.log start
            ip address add {{vip2}}/{{prefix}} dev {{device}}
            sudo -iu postgres psql -v ON_ERROR_STOP=1 <<'END'
            \set password `cut -d: -f5 .pgpass`
            CREATE USER replicator REPLICATION PASSWORD :'password';
            GRANT EXECUTE ON FUNCTION pg_ls_dir(text, boolean, boolean),
                pg_stat_file(text, boolean), pg_read_binary_file(text),
                pg_read_binary_file(text, bigint, bigint, boolean) TO replicator;
            CREATE USER shop;
            CREATE TABLE orders (id uuid PRIMARY KEY);
            GRANT SELECT, INSERT ON orders TO shop;
            END
        - on: [node2, node3]
          run: |
            sudo -iu postgres pg_basebackup -D data --checkpoint=fast -h {{vip2}} -U replicator
            sudo -iu postgres touch data/standby.signal
            sudo -iu postgres pg_ctl -D data -l start.log start
    undo:
      - description: a connection from node3 to the primary
        on: node3
        run: |
          local-sql <<< "ALTER SYSTEM SET primary_conninfo = 'host={{vip2}} port=1 application_name=node3'; SELECT pg_reload_conf()"
        redo: &reset-connection local-sql <<< "ALTER SYSTEM RESET primary_conninfo; SELECT pg_reload_conf()"
      - description: the TCP keepalives on node1
        on: node1
        run: |
          local-sql <<< "ALTER SYSTEM SET primary_conninfo = 'host={{vip2}} application_name=node1'; SELECT pg_reload_conf()"
        redo: *reset-connection

  - id: resource
    title: Let Pacemaker manage the database and its address
    timeout: 180
    checks:
      - promoted: &promoted { agent: "ocf:heartbeat:pgsqlms", meta: { notify: true } }
      - resource: { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip2}}" }, started: once }
      - colocated:
          resource: &address { agent: "ocf:heartbeat:IPaddr2", with: { ip: "{{vip2}}" } }
          with: &database { agent: "ocf:heartbeat:pgsqlms" }
          role: Promoted
      - ordered: { first: *database, then: *address, action: promote, symmetrical: false }
      - command:
          description: The address stops only after the primary is demoted
          on: node1
          run: |
            db="//clone[.//primitive[@type='pgsqlms']]/@id"
            ip="//primitive[.//nvpair[@name='ip' and @value='{{vip2}}']]/ancestor-or-self::*/@id"
            select_order() {
                echo "//rsc_order[not(@kind!='Mandatory' or @score='0')][
                    (@first=$db and @first-action='$1' and @then=$ip and @then-action='$2') or
                    resource_set[@action='$1' and */@id=$db]/following-sibling::*[@action='$2' and */@id=$ip]]"
            }
            stop=$(select_order demote stop) start=$(select_order promote start)
            symmetrical="not(contains(' false no n off 0 ', concat(' ', translate(@symmetrical, 'FALSENO', 'falseno'), ' ')))"
            case $(cibadmin --query --scope configuration |
                xmllint --xpath "concat(boolean($stop), ' ', boolean(($stop | $start)[$symmetrical]))" -) in
                'true false') echo "The address stops after the demotion." ;;
                'true true') echo "Both order constraints need symmetrical=false, or they contradict each other."; exit 1 ;;
                false*) echo "No mandatory constraint orders the demotion before the stop of the address."; exit 1 ;;
                *) echo "The CIB cannot be read."; exit 1 ;;
            esac
      - command: &scores
          description: Every node has a positive promotion score
          on: node1
          run: |
            count=$(cibadmin --query --scope configuration | xmllint --xpath "count(//nodes/node[
                .//nvpair[@name=concat('master-', //primitive[@type='pgsqlms']/@id) and @value > 0]])" -) || exit 1
            echo "$count of 3 nodes can be the primary."
          matches: 3 of 3
      - unit: { name: corosync, enabled: false, on: nodes }
      - unit: &manual-start { name: pacemaker, enabled: false, on: nodes }
      - fencing: { proven: false }
    hints:
      - You need a promotable clone with notify=true and a monitor for each role, an address, one colocation and two order constraints.
      - Give pgsqlms the parameters bindir and pgdata. Order promote before start, and demote before stop, both with symmetrical=false. Disable corosync and pacemaker, but leave them running.
      - |
        On all three nodes:

        ```text on=nodes
        $ sudo systemctl disable corosync pacemaker
        ```

        With pcs:

        ```
        node1$ sudo pcs cluster cib db.xml
        node1$ sudo pcs -f db.xml resource create db ocf:heartbeat:pgsqlms \
            bindir=/usr/lib/postgresql/17/bin pgdata=/var/lib/postgresql/data \
            op monitor interval=60s timeout=300s role=Promoted \
            op monitor interval=120s timeout=300s role=Unpromoted \
            op start timeout=300s op stop timeout=300s op notify timeout=300s \
            op promote timeout=300s op demote timeout=300s \
            promotable meta notify=true --no-default-ops --future
        node1$ sudo pcs -f db.xml resource create db-ip ocf:heartbeat:IPaddr2 \
            ip={{vip2}} cidr_netmask={{prefix}} \
            op monitor interval=60s --no-default-ops
        node1$ sudo pcs -f db.xml constraint colocation \
            add db-ip with Promoted db-clone
        node1$ sudo pcs -f db.xml constraint order \
            promote db-clone then start db-ip symmetrical=false kind=Mandatory
        node1$ sudo pcs -f db.xml constraint order \
            demote db-clone then stop db-ip symmetrical=false kind=Mandatory
        node1$ sudo pcs cluster cib-push db.xml --config
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure
        crm(live/node1)configure# primitive db ocf:heartbeat:pgsqlms \
            params bindir=/usr/lib/postgresql/17/bin \
            pgdata=/var/lib/postgresql/data \
            op monitor interval=60s timeout=300s role=Promoted \
            op monitor interval=120s timeout=300s role=Unpromoted \
            op start timeout=300s op stop timeout=300s op notify timeout=300s \
            op promote timeout=300s op demote timeout=300s
        crm(live/node1)configure# clone db-clone db \
            meta promotable=true notify=true
        crm(live/node1)configure# primitive db-ip ocf:heartbeat:IPaddr2 \
            params ip={{vip2}} cidr_netmask={{prefix}} \
            op monitor interval=60s timeout=120s \
            op start timeout=120s op stop timeout=120s
        crm(live/node1)configure# colocation db-ip-with-primary \
            inf: db-ip db-clone:Promoted
        crm(live/node1)configure# order db-ip-start \
            Mandatory: db-clone:promote db-ip:start symmetrical=false
        crm(live/node1)configure# order db-ip-stop \
            Mandatory: db-clone:demote db-ip:stop symmetrical=false
        crm(live/node1)configure# commit
        crm(live/node1)configure# quit
        ```
    solution:
      pcs:
        - &disable
          on: nodes
          run: systemctl disable --quiet corosync pacemaker
        - &remove-earlier
          on: node1
          run: |
            # Work on a copy without any earlier attempt, so that the database keeps running.
            cibadmin --query > /run/db.xml
            earlier="//resources/*[descendant-or-self::primitive[@type='pgsqlms' or .//nvpair[@value='{{vip2}}']]]"
            ids="$earlier/descendant-or-self::*/@id"
            for path in "//constraints/*[descendant-or-self::*/@*=$ids]" "$earlier"; do
                CIB_file=/run/db.xml cibadmin --delete-all --force --xpath "$path"
            done
        - on: node1
          run: |
            cd /run
            pcs -f db.xml resource create db ocf:heartbeat:pgsqlms \
                bindir=/usr/lib/postgresql/17/bin pgdata=/var/lib/postgresql/data \
                op monitor interval=60s timeout=300s role=Promoted \
                op monitor interval=120s timeout=300s role=Unpromoted \
                op start timeout=300s op stop timeout=300s op notify timeout=300s \
                op promote timeout=300s op demote timeout=300s \
                promotable meta notify=true --no-default-ops --future
            pcs -f db.xml resource create db-ip ocf:heartbeat:IPaddr2 \
                ip={{vip2}} cidr_netmask={{prefix}} \
                op monitor interval=60s --no-default-ops
            pcs -f db.xml constraint colocation \
                add db-ip with Promoted db-clone
            pcs -f db.xml constraint order \
                promote db-clone then start db-ip symmetrical=false kind=Mandatory
            pcs -f db.xml constraint order \
                demote db-clone then stop db-ip symmetrical=false kind=Mandatory
            pcs cluster cib-push db.xml --config
      crmsh:
        - *disable
        - *remove-earlier
        - on: node1
          run: |
            CIB_file=/run/db.xml crm configure <<EOF
            primitive db ocf:heartbeat:pgsqlms \
                params bindir=/usr/lib/postgresql/17/bin \
                pgdata=/var/lib/postgresql/data \
                op monitor interval=60s timeout=300s role=Promoted \
                op monitor interval=120s timeout=300s role=Unpromoted \
                op start timeout=300s op stop timeout=300s op notify timeout=300s \
                op promote timeout=300s op demote timeout=300s
            clone db-clone db \
                meta promotable=true notify=true
            primitive db-ip ocf:heartbeat:IPaddr2 \
                params ip={{vip2}} cidr_netmask={{prefix}} \
                op monitor interval=60s timeout=120s \
                op start timeout=120s op stop timeout=120s
            colocation db-ip-with-primary \
                inf: db-ip db-clone:Promoted
            order db-ip-start \
                Mandatory: db-clone:promote db-ip:start symmetrical=false
            order db-ip-stop \
                Mandatory: db-clone:demote db-ip:stop symmetrical=false
            commit
            EOF
            cibadmin --replace --scope configuration --xml-file /run/db.xml
    undo:
      - description: the order of the demotion and the stop
        on: node1
        run: cibadmin --delete --xpath "//rsc_order[@first-action='demote']"
        redo: configuration

  - id: lost-commits
    title: Crash the primary and count the lost commits
    timeout: 240
    checks:
      - command:
          description: The client has placed orders before and after a failover
          on: storage
          run: count-orders 2>&1 | paste -sd ' '
          matches: Timeline .* Timeline
      - unit: { name: orders, active: false, on: storage }
      - unit: *manual-start
    hints:
      - The client must be running before the crash, and until the new primary has acknowledged an order.
      - Start the service orders on storage, and run `sudo crash-primary` on the promoted node. Stop the service when `count-orders` shows two timelines.
      - |
        Start the client, and repeat the count until it shows orders:

        ```
        storage$ sudo systemctl start orders
        storage$ count-orders
        Timeline 1: ... acknowledged, 0 lost.
        ```

        On the primary:

        ```
        node1$ sudo crash-primary
        ```

        Repeat the count until it shows two timelines:

        ```
        storage$ count-orders
        Timeline 1: ... acknowledged, ... lost.
        Timeline 2: ... acknowledged, 0 lost.
        storage$ sudo systemctl stop orders
        ```
    solution:
      common:
        - on: storage
          run: |
            systemctl start orders
            until [ -s /var/lib/acknowledged-orders ]; do sleep 1; done
        - on: nodes
          run: |
            # A second crash while a node is missing would cost the cluster its quorum.
            if [[ $(ip -brief address) == *' {{vip2}}/'* ]] && [ "$(crm_node --partition | wc -w)" = 3 ]; then
                crash-primary
            fi
        - on: storage
          run: |
            until [ "$(cut -d'|' -f2 /var/lib/acknowledged-orders | uniq | wc -l)" -gt 1 ]; do sleep 3; done
            systemctl stop orders
            count-orders
    undo:
      - description: the orders before the failover
        on: storage
        run: sed -i.all '/|1$/d' /var/lib/acknowledged-orders
        redo: mv /var/lib/acknowledged-orders{.all,}

  - id: rejoin
    title: Rejoin the old primary as a standby
    timeout: 240
    checks:
      - online: &online { nodes: all, dc: true }
      - promoted: *promoted
      - command: *streaming
      - command: *settings
    hints:
      - The old primary has WAL that the new primary never received. Remove those changes before you start the cluster on that node.
      - Run pg_rewind as postgres, with {{vip2}} as the source server. Then start Pacemaker.
      - |
        On the node that you crashed:

        ```
        node1$ sudo -iu postgres pg_rewind -D data \
            --source-server='host={{vip2}} user=replicator dbname=postgres'
        ...
        pg_rewind: Done!
        node1$ sudo systemctl start pacemaker
        ```
    solution:
      common:
        - on: nodes
          run: &rejoin |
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
    undo:
      - description: the replay of the WAL on the old primary
        on: node1
        run: local-sql <<< 'SELECT pg_wal_replay_pause()'
        redo: local-sql <<< 'SELECT pg_wal_replay_resume()'

  - id: synchronous
    title: Make each commit wait for one standby
    syllabus: [lpic/applications]
    timeout: 150
    checks:
      - command:
          description: As the primary, each node would wait for either of the other two
          on: nodes
          run: |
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
          matches: Commits wait for
      - command:
          description: The commits of the user shop wait until a standby has flushed them
          on: storage
          run: shop-sql 2>&1 <<< "SELECT 'synchronous_commit is ' || current_setting('synchronous_commit') || '.'"
          matches: synchronous_commit is (on|remote_apply)
      - command: *streaming
      - command: *scores
    hints:
      - The setting is synchronous_standby_names. A standby needs it too, or replication is asynchronous again after the next failover.
      - Use `ANY 1` with the names of all three nodes, and reload the configuration on every node.
      - |
        On all three nodes:

        ```text on=nodes
        $ sudo -iu postgres psql <<END
        ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (node1, node2, node3)';
        SELECT pg_reload_conf();
        END
        ```
    solution:
      common:
        - on: nodes
          run: &synchronous |
            local-sql <<END
            ALTER SYSTEM SET synchronous_standby_names = 'ANY 1 (node1, node2, node3)';
            SELECT pg_reload_conf();
            END
    undo:
      - description: the setting on a standby
        on: node1
        run: local-sql <<< 'ALTER SYSTEM RESET synchronous_standby_names; SELECT pg_reload_conf()'
        redo: *synchronous

  - id: election
    title: Let restarted standbys compare all their WAL
    timeout: 30
    checks:
      - command:
          description: The agent compares the greater of the received and replayed WAL positions
          on: nodes
          run: |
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
    hints:
      - The agent is a Perl script, and each node has its own copy. Pacemaker reads it again for each action, so nothing needs a restart.
      - Find the line that assigns `'pg_last_wal_receive_lsn()'`. The SQL function `greatest` returns the larger of two positions.
      - |
        On all three nodes:

        ```text on=nodes
        $ sudo sed -i \
            's/pg_last_wal_receive_lsn()/greatest(&, pg_last_wal_replay_lsn())/' \
            /usr/lib/ocf/resource.d/heartbeat/pgsqlms
        ```
    solution:
      common:
        - on: nodes
          run: &correct-agent |
            expression='greatest(pg_last_wal_receive_lsn(), pg_last_wal_replay_lsn())'
            sed -i "/my .pg_last_wal_receive_lsn/s/=.*/= '$expression';/" /usr/lib/ocf/resource.d/heartbeat/pgsqlms
            sync
    undo:
      - description: the received position on node3
        on: node3
        run: sed -i 's/greatest(pg_last_wal_receive_lsn(), /greatest(/' /usr/lib/ocf/resource.d/heartbeat/pgsqlms
        redo: *correct-agent

  - id: connectivity
    title: Move the database away from a node that clients cannot reach
    timeout: 90
    checks:
      - command:
          description: The database is banned where the ping attribute is 0, but not where it is undefined
          on: node1
          run: |
            cib=$(cibadmin --query) || exit 1
            id=$(xmllint --xpath "string(//clone[primitive/@type='pgsqlms']/@id)" - <<< "$cib")
            name=$(xmllint --xpath "string(//primitive[@type='ping']//nvpair[@name='name']/@value)" - <<< "$cib")
            name=${name:-pingd}
            # The simulation removes the attribute from node1, and sets it to 0 on the other nodes.
            awk -v pair="<nvpair .*name=\"$name\"" '/<node_state / { first = /uname="node1"/ }
                $0 ~ pair { if (first) next; sub(/value="[^"]*"/, "value=\"0\"") } 1' <<< "$cib" |
                crm_simulate --xml-pipe --show-scores --quiet | awk -v id="$id" -v name="$name" '
                    /clone_assign/ && $2 == id && $7 == "-INFINITY" { banned[$6] = 1 }
                    END {
                        if (!banned["node2:"] || !banned["node3:"]) { print "The database could run where " name " is 0."; exit 1 }
                        if (banned["node1:"]) { print "The database could not run where " name " is undefined."; exit 1 }
                        print "The scheduler would ban the database only where " name " is 0."
                    }'
      - promoted: *promoted
      - command: *streaming
    hints:
      - The ping resource from the placement lesson already sets pingd on every node. The rule must apply to the clone, in every role.
      - Give db-clone a rule with the score -INFINITY for `defined pingd and pingd lt 1`.
      - |
        With pcs:

        ```
        node1$ sudo pcs constraint location db-clone rule score=-INFINITY \
            "defined pingd and pingd lt 1"
        ```

        or with crmsh:

        ```
        node1$ sudo crm configure location db-connected db-clone \
            rule -inf: defined pingd and pingd lt 1
        ```
    solution:
      pcs:
        - &remove-rule
          on: node1
          run: |
            # Remove any earlier attempt.
            cibadmin --delete-all --force --xpath "//rsc_location[@rsc='db-clone' or @rsc='db']"
        - on: node1
          run: pcs constraint location db-clone rule score=-INFINITY "defined pingd and pingd lt 1"
      crmsh:
        - *remove-rule
        - on: node1
          run: |
            crm configure location db-connected db-clone rule -inf: defined pingd and pingd lt 1
    undo:
      - description: the exception for an undefined attribute
        on: node1
        run: |
          cibadmin --create --scope constraints --xml-text '<rsc_location id="ban" rsc="db-clone">
              <rule id="ban-rule" score="-INFINITY">
              <expression id="ban-test" attribute="pingd" operation="not_defined"/></rule></rsc_location>'
        redo: configuration
drills:
  - id: primary-crash
    title: The primary crashes under synchronous replication
    active: *address
    fault:
      description: Replication stops for five seconds, and then the primary crashes
      on: "{{active}}"
      run: crash-primary
      undo: *rejoin
    outage:
      # Tests whether an order was acknowledged since the last sample. A new connection for each
      # sample would be too slow under emulation.
      command: |
        if [ ! -d /run/orders ]; then systemctl start orders; : > /run/last-sample; fi
        [ /var/lib/acknowledged-orders -nt /run/last-sample ] && : > /run/last-sample
      from: storage
      maxSeconds: 300
      minSeconds: 15
    timeout: 120
    then:
      - command:
          description: The new primary has every order that the old primary acknowledged
          on: storage
          run: count-orders 2>&1 | tail -n 2 | paste -sd ' '
          matches: ', 0 lost\. Timeline .*, 0 lost'
      - command: *client
    repair:
      - on: storage
        run: systemctl stop orders
    after:
      - online: *online
      - promoted: *promoted
      - command: *streaming
takeaways:
  - With asynchronous replication, a correct failover loses the commits that no standby had received.
  - Synchronous replication turns that loss into waiting. With two standbys and ANY 1, commits continue when one standby fails.
  - A crashed primary may have WAL that the new primary never received. Rewind it or copy it again before it rejoins.
  - Only the client knows which commits were acknowledged, so measure data loss from the client.
manPages: ["ocf_heartbeat_pgsqlms(7)", "pg_basebackup(1)", "pg_rewind(1)"]
