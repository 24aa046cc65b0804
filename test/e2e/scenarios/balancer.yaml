format: 1
title: HAProxy in TCP mode on a keepalived pair
topology:
  networks: [front]
  machines:
    - { name: lb1, role: node, memory: 384 }
    - { name: lb2, role: node, memory: 384 }
    - { name: web1, role: server, memory: 320 }
    - { name: web2, role: server, memory: 320 }
    - { name: client, role: client, memory: 320 }
setup:
  - on: [web1, web2]
    run: |
      hostname > /var/www/html/index.html
      echo 'MaxKeepAliveRequests 0' > /etc/apache2/conf-enabled/sessions.conf
      systemctl enable --now apache2
  - on: nodes
    run: |
      mkdir /run/balancer
      echo 'd /run/balancer' > /etc/tmpfiles.d/balancer.conf
      cat > /etc/haproxy/haproxy.cfg <<END
      global
          stats socket /run/balancer/admin.sock
          maxconn 100
      defaults
          timeout connect 1s
          timeout client 1h
          timeout server 1h
      frontend monitor
          mode http
          bind 127.0.0.1:8080
          monitor-uri /
      listen web
          bind :80
          balance first
          option redispatch 1
          default-server check inter 2s fall 3 on-marked-down shutdown-sessions
          server web1 {{web1_ip}}:80
          server web2 {{web2_ip}}:80
      END
      install /dev/stdin /etc/keepalived/check <<END
      #!/bin/sh
      exec busybox wget -qO /dev/null http://127.0.0.1:8080/
      END
      cat > /etc/keepalived/keepalived.conf <<END
      global_defs {
          script_user nobody nogroup
          vrrp_higher_prio_send_advert true
      }
      vrrp_script alive {
          script /etc/keepalived/check
          interval 2
          fall 3
      }
      vrrp_instance web {
          interface {{device}}
          virtual_router_id 51
          nopreempt
          virtual_ipaddress {
              {{vip}}/{{prefix}}
          }
          track_script {
              alive
          }
      }
      END
      systemctl enable --now haproxy keepalived
client: { http: "http://{{vip}}/" }
active: { address: "{{vip}}" }
services: [{ unit: haproxy }]
holdSeconds: 12
expect: { maxOutageSeconds: 25, maxRecoverySeconds: 120 }
