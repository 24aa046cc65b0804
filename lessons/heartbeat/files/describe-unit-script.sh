#!/bin/bash
# Prints how Heartbeat reads the status of one running and one stopped service.
script=/etc/ha.d/resource.d/unit
[ -x $script ] || { echo "$script is missing or not executable."; exit 1; }
# Parse the output as /usr/share/heartbeat/ResourceManager does.
read_as() {
    text=$($script $1 status 2>&1)
    case $text in
    *[Nn][Oo][Tt]\ *[Rr]unning*) state="not running" ;;
    *[Rr]unning* | *OK*) state="running" ;;
    *) state="not running" ;;
    esac
    echo "$1 says \"$text\": $state."
}
read_as systemd-journald
read_as emergency
