check:
  command:
    description: Apache is not running on any node
    on: nodes
    run: |
      count=$(pgrep -c -x apache2)
      echo "$count processes of Apache are running."
    matches: ^0 processes
