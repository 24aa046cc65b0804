- name: deadtime-too-short
  task: ha-cf
  expected: failed
  why: >-
    node2 has a deadtime of two seconds. After its next start, it declares a busy peer dead. The
    Linux-HA FAQ names a short deadtime as a typical cause of a split brain under load:
    http://linux-ha.org/wiki/FAQ
  apply:
    - on: [node2]
      run: |
        f=/etc/ha.d/ha.cf
        cp -a $f /root/deadtime-too-short.bak
        sed -i 's/^keepalive .*/keepalive 500ms/; s/^warntime .*/warntime 1/' $f
        sed -i 's/^deadtime .*/deadtime 2/' $f
        if cmp -s $f /root/deadtime-too-short.bak; then exit 1; fi

- name: same-secret-under-another-number
  task: authkeys
  expected: failed
  why: >-
    node2 has the same secret as key 2. Packets carry the key number, so each node rejects its peer
    after a restart. No public report was found. The format is in
    http://www.linux-ha.org/doc/man-pages/re-authkeys.html
  apply:
    - on: [node2]
      run: |
        f=/etc/ha.d/authkeys
        cp -a $f /root/same-secret-under-another-number.bak
        sed -i 's/^auth 1/auth 2/; s/^1 /2 /' $f
        if cmp -s $f /root/same-secret-under-another-number.bak; then exit 1; fi

- name: milliseconds-and-separate-node-lines
  task: ha-cf
  expected: passed
  why: >-
    node2 has the same timers in milliseconds, a line for each node, and tabs as separators. This
    published file has such node lines, and gives keepalive in milliseconds:
    https://mail-archive.com/linux-ha@lists.linux-ha.org/msg09749/ha.cf
  apply:
    - on: [node2]
      run: |
        f=/etc/ha.d/ha.cf
        cp -a $f /root/milliseconds-and-separate-node-lines.bak
        sed -i -E 's/^(keepalive|warntime|deadtime|initdead) ([0-9]+)$/\1\t\2000ms/' $f
        sed -i 's/^node node1 node2/node\tnode2\nnode\tnode1/' $f
        grep -q 'deadtime.10000ms' $f
        if cmp -s $f /root/milliseconds-and-separate-node-lines.bak; then exit 1; fi
        /usr/libexec/heartbeat/heartbeat -r
