- name: crlf-line-ends
  task: haresources
  expected: failed
  why: Heartbeat passes the carriage return to IPaddr2 as part of the interface name.
  apply:
    - on: [node1, node2]
      run: sed -i 's/$/\r/' /etc/ha.d/haresources
