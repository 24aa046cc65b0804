check:
  command:
    description: dopd is running
    on: nodes
    run: |
      pgrep -x -u hacluster dopd > /dev/null || { echo "No dopd process is running as hacluster."; exit 1; }
      echo "dopd is running as hacluster."
