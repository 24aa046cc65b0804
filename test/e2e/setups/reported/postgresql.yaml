- name: async-commits-on-standbys
  task: synchronous
  expected: failed
  why: >-
    The standbys have synchronous_commit=off. Once one is promoted, its commits wait for no standby,
    although sync_state says quorum. This report describes the same setting:
    https://github.com/apecloud/kubeblocks-addons/issues/126
  apply:
    - on: [node1, node2, node3]
      run: |
        [ -e /var/lib/postgresql/data/standby.signal ] || exit 0
        f=/var/lib/postgresql/data/postgresql.auto.conf
        cp -a $f /root/async-commits-on-standbys.bak
        echo "synchronous_commit = off" >> $f
        if cmp -s $f /root/async-commits-on-standbys.bak; then exit 1; fi
        cd /
        runuser -u postgres -- psql -Atc 'SELECT pg_reload_conf()'
        sleep 2
        runuser -u postgres -- psql -Atc 'SHOW synchronous_commit' | grep -x off

- name: stale-slot-name-on-primary
  task: replication
  expected: failed
  why: >-
    The primary has a leftover primary_slot_name in postgresql.auto.conf. The slot does not exist,
    so that node cannot replicate after a switchover. This report describes such a leftover:
    https://github.com/cloudnative-pg/cloudnative-pg/issues/11252
  apply:
    - on: [node1, node2, node3]
      run: |
        [ ! -e /var/lib/postgresql/data/standby.signal ] || exit 0
        f=/var/lib/postgresql/data/postgresql.auto.conf
        echo "primary_slot_name = 'old_slot'" >> $f
        cd /
        runuser -u postgres -- psql -Atc 'SELECT pg_reload_conf()'
        sleep 2
        runuser -u postgres -- psql -Atc 'SHOW primary_slot_name' | grep -x old_slot

- name: quoted-standby-names
  task: synchronous
  expected: passed
  why: >-
    The keyword is in lower case, and the names are quoted and reordered. PostgreSQL reads this as
    the same quorum. This template quotes the names in the same way:
    https://github.com/ANXS/postgresql/pull/462
  apply:
    - on: [node1, node2, node3]
      run: |
        f=/var/lib/postgresql/data/postgresql.auto.conf
        cp -a $f /root/quoted-standby-names.bak
        sed -i 's/ANY 1 (.*)/any 1("node3","node1","node2")/' $f
        if cmp -s $f /root/quoted-standby-names.bak; then exit 1; fi
        cd /
        runuser -u postgres -- psql -Atc 'SELECT pg_reload_conf()'
        sleep 2
        runuser -u postgres -- psql -Atc 'SHOW synchronous_standby_names' | grep 'any 1'
