# Stops the service on storage, which must happen before the nodes return and take the address.
if pgrep -x apache2 > /dev/null; then apache2ctl -k stop -f /srv/data/apache/apache2.conf; fi
ip address del {{vip}}/{{prefix}} dev {{device}} 2> /dev/null || true
for _ in {1..30}; do pgrep -x apache2 > /dev/null || break; sleep 1; done
if mountpoint --quiet /srv/data; then umount /srv/data; fi
drbdadm secondary far
