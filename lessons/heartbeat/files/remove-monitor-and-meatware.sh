#!/bin/bash
# Disables the service monitors, and removes the STONITH device from Heartbeat.
if [ -e /etc/systemd/system/watch-web.service ]; then systemctl disable --quiet --now watch-web; fi
if [ -e /etc/monit ]; then systemctl disable --quiet --now monit; fi
if grep -q '^ *stonith_host' /etc/ha.d/ha.cf; then
    sed -i '/^ *stonith_host/d' /etc/ha.d/ha.cf
    if systemctl --quiet is-active heartbeat; then /usr/libexec/heartbeat/heartbeat -r; fi
fi
