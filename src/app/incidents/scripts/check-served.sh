#!/bin/bash
# Succeeds if the service has acknowledged the client's latest record within the last 30 seconds.
# On a busy host, a working service can take over ten seconds to answer.
read -r _ result record _ < <(tail -n 1 /var/log/client.log)
[ "$result" = ok ] && [ $((EPOCHSECONDS - record / 1000)) -le 30 ]
