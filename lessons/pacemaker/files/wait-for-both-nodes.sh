# Waits until the nodes form one cluster again, and until that cluster is idle.
for _ in {1..60}; do
    ! crm_mon --one-shot | grep -q 'Online: \[ node1 node2 \]' || break
    sleep 2
done
# If this times out, the next step reports a clearer error.
crm_resource --wait --timeout 150 || true
