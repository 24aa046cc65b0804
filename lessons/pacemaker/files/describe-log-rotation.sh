#!/bin/bash
# Counts the lines of Apache's log rotation that pause and resume cluster management.
logrotate --debug /etc/logrotate.d/apache2 > /dev/null 2>&1 || { echo "logrotate refuses /etc/logrotate.d/apache2."; exit 1; }
said=$(sed -n '/^ *[a-z]*\(rotate\|action\)$/,/^ *endscript/p' /etc/logrotate.d/apache2)
# Also inspect the scripts that the rotation calls.
for file in $(grep -o '/[^ ;&|"]*bin/[^ ;&|"]*' <<< "$said"); do
    [ -x "$file" ] || { echo "The rotation calls $file, which is missing or not executable here."; exit 1; }
    said+=$'\n'$(grep -Iv '^ *#' "$file")
done
begins=$(grep -cE 'maintenance.*(true|on|yes|1)\b|unmanage|is-managed.*(false|off|no|0)\b' <<< "$said")
ends=$(grep -cE 'delete-parameter|maintenance.*(false|off|no|0)\b|\<manage\>|is-managed.*(true|on|yes|1)\b' <<< "$said")
echo "Lines that pause cluster management: $begins, that resume it: $ends."
