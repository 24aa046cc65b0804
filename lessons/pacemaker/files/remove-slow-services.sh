# Removes CUPS and the ledger from the cluster, and clears all failures.
for type in cups ledger; do
    slow=$(cibadmin --query | xmllint --xpath "string(//primitive[@type='$type']/@id)" -)
    [ -n "$slow" ] || continue
    # Stop it before deleting it: an orphan gets only 20 seconds to stop.
    crm_resource --resource "$slow" --meta --set-parameter target-role --parameter-value Stopped
    crm_resource --wait --timeout 140
    cibadmin --delete-all --force --xpath "//primitive[@type='$type']"
done
# A node from which apache is banned cannot take over.
crm_resource --cleanup
