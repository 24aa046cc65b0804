# Makes a disconnected secondary discard its changes to r0.
if drbdadm role r0 | grep -q '^Secondary' && ! drbdadm cstate r0 | grep -qE '^(Connected|WFBitMap)|Sync'; then
    # On a StandAlone node this fails, because there is no connection.
    drbdadm disconnect r0 2> /dev/null || true
    drbdadm connect --discard-my-data r0
fi
