- name: outdater-path-from-old-guide
  task: handler
  expected: failed
  why: >-
    The secondary names the handler under /usr/lib64. The handler cannot run, so DRBD refuses a
    takeover. No public report was found. The DRBD guide gives that path for some distributions:
    http://docs.linbit.com/doc/users-guide-83/s-heartbeat-dopd/
  apply:
    - on: [node1, node2]
      run: |
        if mountpoint -q /srv/data; then exit 0; fi
        f=/etc/drbd.d/r0.res
        cp -a $f /root/outdater-path-from-old-guide.bak
        [ ! -e /usr/lib64/heartbeat/drbd-peer-outdater ]
        sed -i 's#/usr/libexec/heartbeat#/usr/lib64/heartbeat#' $f
        if cmp -s $f /root/outdater-path-from-old-guide.bak; then exit 1; fi
        drbdadm adjust r0

- name: setuid-without-statoverride
  task: handler
  expected: failed
  why: >-
    node2 has the setuid bits from chmod alone. The next package update removes them, and dopd then
    cannot outdate the disk. No public report was found. LCMC sets the bits in this way:
    https://github.com/rasto/lcmc/blob/0338a8b713ab/src/main/java/lcmc/configs/DistResource.java
  apply:
    - on: [node2]
      run: |
        for f in /usr/lib/drbd/drbdsetup-84 /usr/sbin/drbdmeta; do
          dpkg-statoverride --remove $f
          chmod 4754 $f
        done

- name: apiauth-first-with-user-list
  task: daemon
  expected: passed
  why: >-
    apiauth comes before respawn, names the users before the group, and lists root as well. The user
    list and its position follow https://manpages.ubuntu.com/manpages/noble/man5/ha.cf.5.html
  apply:
    - on: [node1, node2]
      run: |
        f=/etc/ha.d/ha.cf
        cp -a $f /root/apiauth-first-with-user-list.bak
        sed -i '/^apiauth dopd/d' $f
        sed -i '/^respawn.*dopd/i apiauth\tdopd\tuid=root,hacluster gid=haclient' $f
        grep -q uid=root,hacluster $f
        if cmp -s $f /root/apiauth-first-with-user-list.bak; then exit 1; fi
        /usr/libexec/heartbeat/heartbeat -r
