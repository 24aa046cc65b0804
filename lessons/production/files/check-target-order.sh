#!/bin/bash
# Asks systemd whether the target's unit waits for the volumes.
after=$(systemctl show --property=After rtslib-fb-targetctl)
wanted=$(systemctl show --property=Wants,Requires,BindsTo rtslib-fb-targetctl)
for volume in sbd data reserved; do
    [[ $after == *$volume.device* && $wanted == *$volume.device* ]] ||
        { echo "rtslib-fb-targetctl needs both Wants= and After= for dev-san-$volume.device."; exit 1; }
done
echo "It waits for all three."
