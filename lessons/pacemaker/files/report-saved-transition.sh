# Prints whether Apache moves in the transition whose pe-input file /var/tmp/moved names.
file=$(cat /var/tmp/moved 2> /dev/null)
[ -n "$file" ] || { echo "There is no name in /var/tmp/moved here."; exit 1; }
[[ $file == /var/lib/pacemaker/pengine/*.bz2 && -e $file ]] || { echo "$file is not a scheduler input file on this node."; exit 1; }
[ "$file" -nt /usr/local/sbin/visitor ] || { echo "$file is older than this lesson."; exit 1; }
# The id of apache appears in the status section, before the actions.
crm_simulate --simulate --xml-file "$file" 2>&1 | awk '
    /\(ocf:heartbeat:apache\)/ && id == "" { id = $2 }
    ($2 == "Move" || $2 == "Recover") && $3 == id && from == "" { from = $5; to = $7 }
    END { print from == "" ? "Apache does not move in that transition." : "There " id " moves from " from " to " to "." }'
