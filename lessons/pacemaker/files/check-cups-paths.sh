#!/bin/bash
# Checks that cups.service would keep its configuration, spool and cache on the replicated disk.
line=$(systemctl show --property ExecStart --value cups.service)
option() { sed -n "s/.*argv\[\]=[^;]* -$1 *\([^ ;]*\).*/\1/p" <<< "$line"; }
files=$(option s); files=${files:-/etc/cups/cups-files.conf}
conf=$(option c); conf=${conf:-$(dirname "$files")/cupsd.conf}
[ -f "$files" ] || { echo "There is no $files here."; exit 1; }
of() { local value; value=$(sed -n "s/^ *$1  *//p" "$files" | tail -n 1); echo "${value:-$2}"; }
[ -f "$conf" ] || { echo "There is no $conf here."; exit 1; }
for path in "$files" "$conf" "$(of ServerRoot /etc/cups)" "$(of RequestRoot /var/spool/cups)" "$(of CacheDir /var/cache/cups)"; do
  disk=$(df --output=source "$path" 2> /dev/null | tail -n 1)
  [ "$disk" = /dev/drbd0 ] || { echo "$path is on ${disk:-no disk: it does not exist}."; exit 1; }
done
cupsd -t -c "$conf" -s "$files" > /dev/null 2>&1 || { echo "cupsd -t refuses $conf or $files."; exit 1; }
echo "$conf, spool and job list are on /dev/drbd0."
