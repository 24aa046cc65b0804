check:
  command:
    description: dlm_stonith can load Pacemaker's fencing library
    on: nodes
    run: "{{run check-dlm-stonith.sh}}"
