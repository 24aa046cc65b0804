# Prints which systemd unit feeds the watchdog.
card=/sys/class/watchdog/watchdog0
[ -e $card ] || { echo "The watchdog driver is not loaded yet, so nothing can feed it."; exit 1; }
[ "$(cat $card/state)" = active ] || { echo "The watchdog is inactive, and nothing is feeding it."; exit 1; }
# Find the first process that has it open; its children may have inherited it.
holder=$(find /proc/[0-9]*/fd -lname '/dev/watchdog*' -print -quit 2> /dev/null | cut -d / -f 3)
unit=$(sed 's,.*/,,' "/proc/${holder:-none}/cgroup" 2> /dev/null)
case $unit in
    "") echo "Nothing is feeding the watchdog, and it is about to reset the machine." ;;
    init.scope) echo "The watchdog is fed by systemd itself." ;;
    *) echo "The watchdog is fed by $unit." ;;
esac
