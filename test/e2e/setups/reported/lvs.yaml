- name: different-sync-ids
  task: synchronisation
  expected: failed
  why: >-
    The directors have different sync IDs, so each ignores the connections of the other, and a
    failover resets them. No report of this exact mistake was found. A related one is
    https://github.com/acassen/keepalived/issues/1819
  apply:
    - on: [lb2]
      run: |
        f=/etc/keepalived/keepalived.conf
        cp -a $f /root/different-sync-ids.bak
        sed -i '/lvs_sync_daemon/s/id 52/id 53/' $f
        if cmp -s $f /root/different-sync-ids.bak; then exit 1; fi
        systemctl reload keepalived
        sleep 5
        ipvsadm -L --daemon | grep syncid=53

- name: setting-only-in-sysctl-conf
  task: stale-state
  expected: failed
  why: >-
    lb2 has the setting in /etc/sysctl.conf, which Debian 13 no longer reads at boot. This report
    describes the same mistake with other settings:
    https://github.com/dev-sec/ansible-collection-hardening/issues/905
  apply:
    - on: [lb2]
      run: |
        mv /etc/sysctl.d/ipvs.conf /root/ipvs.conf.bak
        cat /root/ipvs.conf.bak >> /etc/sysctl.conf
        if /usr/lib/systemd/systemd-sysctl --cat-config | grep expire_nodest; then exit 1; fi

- name: schedulers-listed-before-module
  task: stale-state
  expected: passed
  why: >-
    The module list has another file name, and names three schedulers before ip_vs. The
    configuration in this issue has that layout: https://github.com/mbert/kubeadm2ha/issues/15
  apply:
    - on: [lb1, lb2]
      run: |
        mv /etc/modules-load.d/ipvs.conf /root/ipvs-modules.bak
        printf '%s\n' ip_vs_rr ip_vs_sh ip_vs_wrr ip_vs > /etc/modules-load.d/ip_vs.conf
        xargs modprobe --dry-run --all < /etc/modules-load.d/ip_vs.conf
