# Fails unless this node exports the directories $1 and $2 with fixed and different fsids.
fsids=()
for directory; do
    entry=$(grep "^${directory}[[:space:]]" /var/lib/nfs/etab) ||
        { echo "This node does not export $directory."; exit 1; }
    [[ $entry =~ fsid=[[:alnum:]-]+ ]] || { echo "$directory has no fixed fsid."; exit 1; }
    fsids+=("${BASH_REMATCH[0]}")
done
[ "${fsids[0]}" != "${fsids[1]}" ] || { echo "$1 and $2 both have ${fsids[0]}."; exit 1; }
echo "$1 has ${fsids[0]}, and $2 has ${fsids[1]}."
