# Succeeds if storage serves the web page from its promoted replica.
drbdadm role far 2>&1 | grep -q '^Primary' || { echo "The copy is not promoted: $(drbdadm role far 2>&1)."; exit 1; }
at=$(df --output=source /srv/data/www/index.html 2> /dev/null | tail -n 1)
[ "$at" = /dev/drbd1 ] || { echo "/srv/data is not on the remote copy, but on ${at:-no disk}."; exit 1; }
page=$(curl -fs --max-time 2 http://{{storage_ip}}/) || { echo "No response from http://{{storage_ip}}/."; exit 1; }
[ "$page" = "$(cat /srv/data/www/index.html)" ] || { echo "http://{{storage_ip}}/ serves another page."; exit 1; }
echo "The copy is served."
