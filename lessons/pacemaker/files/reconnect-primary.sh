# Reconnects r0 on the primary, with retries because the peer may drop the connection again.
for _ in {1..30}; do
    if drbdadm role r0 | grep -q '^Secondary' || drbdadm cstate r0 | grep -qE '^(Connected|WFBitMap)|Sync'; then break; fi
    drbdadm adjust r0
    sleep 2
done
