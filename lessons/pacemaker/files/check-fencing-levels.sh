# Succeeds if each node has two fencing levels: an active fence device, and then the watchdog.
levels=$(cibadmin --query | grep -o '<fencing-level [^>]*>')
registered=" $(stonith_admin --list-registered | tr '\n' ' ')"
# Succeeds if $level has the attribute $1, and puts its value in $value.
read_attribute() { [[ $level =~ \ $1=\"([^\"]*)\" ]] && value=${BASH_REMATCH[1]}; }
for node in node1 node2; do
    devices=()
    while read -r level; do
        { read_attribute target && [ "$value" = $node ]; } ||
            { read_attribute target-pattern && [[ $node =~ $value ]]; } || continue
        read_attribute index && index=$value
        read_attribute devices && devices[index]=$value
    done <<< "$levels"
    set -- "${devices[@]}"
    [ $# = 2 ] || { echo "$node needs two fencing levels, but has $#."; exit 1; }
    [[ $1 != watchdog && $2 = watchdog ]] || { echo "To fence $node, Pacemaker tries $1 first, and then $2."; exit 1; }
    for device; do
        [[ $registered == *" $device "* ]] || { echo "A level of $node names $device, which is not an active fence device."; exit 1; }
    done
done
echo "Both nodes have the two levels in that order."
