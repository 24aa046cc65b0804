# Powers both nodes off through fire.socket, and starts the service on storage.
set -e
for node in {{node1_ip}} {{node2_ip}}; do (: > /dev/tcp/$node/7) 2> /dev/null & done
wait
# Before taking the address, make sure that no other machine has it.
for node in {{node1_ip}} {{node2_ip}}; do
    for _ in {1..40}; do ping -q -c 1 -W 1 $node > /dev/null || break; sleep 0.5; done
    ! ping -q -c 1 -W 1 $node > /dev/null || { echo "$node is still there." >&2; exit 1; }
done
# Wait until DRBD has noticed that they are gone.
for _ in {1..45}; do ! drbdadm primary far 2> /dev/null || break; sleep 1; done
mkdir -p /srv/data
mount /dev/drbd1 /srv/data
ip address add {{vip}}/{{prefix}} dev {{device}}
apache2ctl -k start -f /srv/data/apache/apache2.conf
arping -q -U -c 2 -I {{device}} {{vip}} || true
