# Succeeds on a passive node where /var/tmp/only-here has every record that its customer has lost.
file=/var/tmp/only-here
! findmnt --source /dev/drbd0 --target /srv/data > /dev/null || { echo "This node has the service."; exit 1; }
[ -s $file ] || { echo "There is no $file here, or nothing is in it."; exit 1; }
mine=$(cut -d ' ' -f 2 /var/lib/customer/acknowledged | sort)
there=$(curl -fs --max-time 3 http://{{vname}}/records/all.txt) || { echo "The service does not answer."; exit 1; }
gone=$(comm -23 <(echo "$mine") <(sort <<< "$there"))
[ -n "$gone" ] || { echo "The service has every record that was acknowledged here."; exit 1; }
lacks=$(comm -23 <(echo "$gone") <(sort $file) | wc -l)
[ "$lacks" = 0 ] || { echo "$file lacks $lacks of the lost records."; exit 1; }
echo "$file has all $(wc -l <<< "$gone") of them."
