# Removes CUPS and the ledger from the cluster, and clears all failures.
for type in cups ledger; do
    {{run delete-resource.sh}} "$type"
done
# A node from which apache is banned cannot take over.
crm_resource --cleanup
