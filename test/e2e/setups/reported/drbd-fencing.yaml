- name: handlers-without-policy
  task: configure
  expected: failed
  why: >-
    The secondary has both handlers but no fencing policy. After a switchover, it does not fence a
    stale peer. This report describes handlers without a policy:
    https://github.com/MicrosoftDocs/azure-docs/issues/99894
  apply:
    - on: [node1, node2]
      run: |
        if mountpoint -q /srv/data; then exit 0; fi
        f=/etc/drbd.d/r0.res
        cp -a $f /root/handlers-without-policy.bak
        sed -i 's/fencing resource-and-stonith; *//' $f
        if cmp -s $f /root/handlers-without-policy.bak; then exit 1; fi
        drbdadm adjust r0

- name: fence-script-not-executable
  task: configure
  expected: failed
  why: >-
    The fence-peer script on node2 has lost its execute bits. The shell returns 126, so DRBD cannot
    fence the peer. This log shows the same exit code, but not its cause:
    https://pastebin.com/uqC6bc1b
  apply:
    - on: [node2]
      run: |
        f=/usr/lib/drbd/crm-fence-peer.sh
        chmod 644 $f
        [ ! -x $f ]

- name: handlers-inherited-from-common
  task: configure
  expected: passed
  why: >-
    r0 inherits both handlers from the common section, and the first has a log option. This
    published configuration also has both handlers in that section: https://pastebin.com/0TNsQW5G
  apply:
    - on: [node1, node2]
      run: |
        f=/etc/drbd.d/r0.res
        cp -a $f /root/handlers-inherited-from-common.bak
        g=/etc/drbd.d/global_common.conf
        sed -i '/handlers {/,/}/d' $f
        cat > $g <<END
        global { usage-count no; }
        common {
          handlers {
            fence-peer "/usr/lib/drbd/crm-fence-peer.sh --logfacility daemon";
            after-resync-target "/usr/lib/drbd/crm-unfence-peer.sh";
          }
        }
        END
        if cmp -s $f /root/handlers-inherited-from-common.bak; then exit 1; fi
        drbdadm adjust r0
        drbdadm dump all | grep logfacility
