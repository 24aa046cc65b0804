#!/bin/bash
# Checks that the current logrotate configuration has run, and that Apache has opened the new log.
pid=$(pgrep -o -x apache2) || { echo "Apache is not running here."; exit 1; }
[ -e /var/log/apache2/error.log.1 ] || { echo "No Apache log was rotated here."; exit 1; }
[ /etc/logrotate.d/apache2 -ot /var/lib/logrotate/status ] || { echo "The logs were not rotated since /etc/logrotate.d/apache2 was changed."; exit 1; }
ls -l "/proc/$pid/fd" | grep -q ' /var/log/apache2/error.log$' || { echo "apache does not write to the new log."; exit 1; }
echo "The logs were rotated, and apache writes to the new one."
