- name: positive-weight-with-nopreempt
  task: unicast
  expected: failed
  why: >-
    The final file gives the track script the weight 2. A master without a web server keeps
    advertising, and the backup never preempts. Reported in
    https://github.com/acassen/keepalived/issues/2599
  apply:
    - on: [lb1, lb2]
      run: |
        f=/etc/keepalived/keepalived.conf
        cp -a $f /root/positive-weight-with-nopreempt.bak
        sed -i '/^vrrp_script/a\    weight 2' $f
        if cmp -s $f /root/positive-weight-with-nopreempt.bak; then exit 1; fi
        systemctl reload keepalived
        sleep 5

- name: script-security-without-user
  task: unicast
  expected: failed
  why: >-
    The final file has enable_script_security but no script_user. The default user does not exist,
    so keepalived ignores the track script. This report describes the same mistake:
    https://github.com/acassen/keepalived/issues/2184
  apply:
    - on: [lb1, lb2]
      run: |
        f=/etc/keepalived/keepalived.conf
        cp -a $f /root/script-security-without-user.bak
        if getent passwd keepalived_script; then exit 1; fi
        sed -i '/script_user/d' $f
        if cmp -s $f /root/script-security-without-user.bak; then exit 1; fi
        systemctl reload keepalived
        sleep 5

- name: included-file-without-source-address
  task: unicast
  expected: passed
  why: >-
    The configuration is in an included file and omits unicast_src_ip, which defaults to the primary
    address of the interface. The Puppet module also omitted that setting:
    https://github.com/voxpupuli/puppet-keepalived/issues/304
  apply:
    - on: [lb1, lb2]
      run: |
        f=/etc/keepalived/keepalived.conf
        cp -a $f /root/included-file-without-source-address.bak
        grep -v unicast_src_ip $f > /etc/keepalived/site.conf
        echo 'include /etc/keepalived/site.conf' > $f
        keepalived --config-test
        if cmp -s $f /root/included-file-without-source-address.bak; then exit 1; fi
        systemctl reload keepalived
        sleep 5
