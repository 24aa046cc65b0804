- name: dlm-fencing-disabled
  task: locking
  expected: failed
  why: >-
    After its next start, DLM recovers locks without waiting for fencing, so a node that is still
    writing can corrupt GFS2. No public report was found. The option is in
    https://manpages.ubuntu.com/manpages/oracular/en/man5/dlm.conf.5.html
  apply:
    - on: [node1, node2, node3]
      run: |
        f=/etc/dlm/dlm.conf
        cp -a $f /root/dlm-fencing-disabled.bak
        echo enable_fencing=0 >> $f
        if cmp -s $f /root/dlm-fencing-disabled.bak; then exit 1; fi

- name: volume-list-excludes-shared-group
  task: mount
  expected: failed
  why: >-
    node3 has a volume_list that omits the shared volume group. The volume stays active now, but
    node3 cannot activate it after a reboot. This report describes the same mistake in a cluster
    that uses system IDs: https://github.com/ClusterLabs/resource-agents/pull/1909
  apply:
    - on: [node3]
      run: |
        f=/etc/lvm/lvm.conf
        cp -a $f /root/volume-list-excludes-shared-group.bak
        sed -i '/^activation {/a\    volume_list = [ "system" ]' $f
        lvmconfig activation/volume_list | grep system
        if cmp -s $f /root/volume-list-excludes-shared-group.bak; then exit 1; fi

- name: whole-volume-group-activated
  task: mount
  expected: passed
  why: >-
    files-lv has no lvname, so it activates the whole volume group, which has only one volume. The
    configuration in this issue does the same: https://github.com/ClusterLabs/crmsh/issues/1333
  apply:
    - on: [node1]
      run: |
        pcs resource update files-lv lvname=
        crm_resource --wait
        if cibadmin -Q -o resources | grep 'name="lvname"'; then exit 1; fi
        mountpoint -q /srv/shared
