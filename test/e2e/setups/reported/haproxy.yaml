- name: statistics-bound-to-virtual-address
  task: proxy
  expected: failed
  why: "A statistics page binds to the virtual IP address, and ip_nonlocal_bind is set only at run
    time. HAProxy cannot start after a reboot. A similar report:
    https://nbevans.wordpress.com/2011/03/01/\
    safely-pairing-haproxy-with-virtual-network-interface-providers-like-keepalived-or-heartbeat/"
  apply:
    - on: [lb1, lb2]
      run: |
        f=/etc/haproxy/haproxy.cfg
        cp -a $f /root/statistics-bound-to-virtual-address.bak
        sysctl net.ipv4.ip_nonlocal_bind=1
        vip=$(awk '/virtual_ipaddress/ { getline; print $1; exit }' /etc/keepalived/keepalived.conf)
        [ -n "$vip" ]
        printf '\nlisten stats\n    bind %s:8404\n    stats uri /\n' "${vip%/*}" >> $f
        if cmp -s $f /root/statistics-bound-to-virtual-address.bak; then exit 1; fi
        haproxy -c -f /etc/haproxy/haproxy.cfg
        systemctl reload haproxy
        sleep 3

- name: weighted-interface-tracking
  task: proxy
  expected: failed
  why: >-
    A lost eth2 only lowers the priority. With nopreempt, the master keeps the address and answers
    503. The same mistake with a script is in https://github.com/acassen/keepalived/issues/2379
  apply:
    - on: [lb1, lb2]
      run: |
        f=/etc/keepalived/keepalived.conf
        cp -a $f /root/weighted-interface-tracking.bak
        sed -i -E 's/^( *eth2)$/\1 weight -60/' $f
        if cmp -s $f /root/weighted-interface-tracking.bak; then exit 1; fi
        systemctl reload keepalived
        sleep 5

- name: http-check-send-and-inherited-retries
  task: health-checks
  expected: passed
  why: >-
    The health check uses http-check send, as in
    https://github.com/robertdebock/ansible-role-haproxy/issues/8 and the retry settings come from
    the defaults section, as in https://github.com/cloudfoundry/haproxy-boshrelease/pull/583
  apply:
    - on: [lb1, lb2]
      run: |
        f=/etc/haproxy/haproxy.cfg
        cp -a $f /root/http-check-send-and-inherited-retries.bak
        sed -i '/retries 3/d; /option redispatch/d' $f
        sed -i '/^defaults/a\    retries 3\n    option redispatch 1' $f
        sed -i 's#httpchk GET /health#httpchk\n    http-check send meth GET uri /health#' $f
        grep -q 'http-check send' $f
        if cmp -s $f /root/http-check-send-and-inherited-retries.bak; then exit 1; fi
        haproxy -c -f /etc/haproxy/haproxy.cfg
        systemctl reload haproxy
        sleep 3
