#!/bin/bash
# Checks that the ExecStartPre commands of Corosync last until at least $1 seconds after the boot.
commands=$(systemctl show --property ExecStartPre corosync |
    sed -n 's/.*argv\[\]=\(.*sleep .*\) ; ignore_errors=.*/\1/p')
[ -n "$commands" ] || { echo "systemd has loaded no ExecStartPre command that sleeps."; exit 1; }
delay_seconds=0
while read -r command; do
    if [[ $command == *uptime* ]]; then
        # The largest number in such a command is the uptime that it waits for.
        seconds=$(grep -oE '[0-9]+' <<< "$command" | sort -n | tail -n 1)
        [[ ! $command =~ -(gt|le)\ $seconds ]] || seconds=$((seconds + 1))
        ((seconds <= delay_seconds)) || delay_seconds=$seconds
    elif [[ $command =~ sleep\ +([0-9]+)(m?) ]]; then
        seconds=${BASH_REMATCH[1]}
        [ -z "${BASH_REMATCH[2]}" ] || seconds=$((seconds * 60))
        delay_seconds=$((delay_seconds + seconds))
    fi
done <<< "$commands"
((delay_seconds >= $1)) ||
    { echo "systemd has loaded a delay of only $delay_seconds s. After an edit, run systemctl daemon-reload."; exit 1; }
echo "systemd has loaded a delay of $delay_seconds s."
