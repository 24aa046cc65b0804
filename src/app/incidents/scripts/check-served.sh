#!/bin/bash
# Succeeds if the service has acknowledged the client's latest record within the last ten seconds.
read -r _ result record _ < <(tail -n 1 /var/log/client.log)
[ "$result" = ok ] && [ $((EPOCHSECONDS - record)) -le 10 ]
