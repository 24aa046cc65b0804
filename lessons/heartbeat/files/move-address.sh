#!/bin/bash
# Leaves the virtual IP address only on the node $1, without telling Heartbeat.
ip address flush dev {{device}} to {{vip}}/32
if [ "$(uname -n)" = "$1" ]; then ip address add {{vip}}/{{prefix}} dev {{device}}; fi
