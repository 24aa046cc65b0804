#!/bin/bash
# Checks Corosync's logging settings, and that messages have arrived.
fail() { echo "$1"; exit 1; }
log=/var/log/corosync/production.log
running=$(corosync-cmapctl logging.) || fail "Corosync does not respond."
for setting in "logfile $log" "to_logfile yes" "syslog_facility local5"; do
    read -r key value <<< "$setting"
    grep -qE "^\s*$key\s*:\s*$value\s*$" /etc/corosync/corosync.conf || fail "corosync.conf does not set $key to $value."
    [[ $running == *"logging.$key (str) = $value"* ]] || fail "The running Corosync does not have $key set to $value."
done
[[ $running != *"logging.to_syslog (str) = no"* ]] || fail "to_syslog is off."
[ -s $log ] || fail "$log has no messages yet."
[ -n "$(journalctl --quiet --boot --lines=1 --facility=local5 _COMM=corosync)" ] ||
    fail "The journal has no message from Corosync with the facility local5 yet."
echo "Messages have arrived in both places."
