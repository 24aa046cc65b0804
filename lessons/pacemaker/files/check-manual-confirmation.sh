#!/bin/bash
# Checks that an administrator confirmed the fencing of node2 while that node was lost and not yet fenced.
pattern="Node node2 state is now (member|lost)|Operation '(reboot|off)' targeting node2 by (a human|node1) .*: OK"
state=member
problem="Pacemaker's log shows no manual confirmation."
while read -r event; do
    case $state:$event in
    *'now member') state=member ;;
    member:*'now lost') state=lost ;;
    lost:*'by node1 '*) state=fenced ;;
    lost:*'by a human '*) echo "node2 was lost, and no device had fenced it."; exit 0 ;;
    member:*'by a human '*) problem="node2 was still a cluster member when you confirmed. Repeat the task." ;;
    fenced:*'by a human '*) problem="The fence device had already fenced node2 when you confirmed. Repeat the task." ;;
    esac
done <<< "$(grep -aoE "$pattern" /var/log/pacemaker/pacemaker.log)"
echo "$problem"
exit 1
