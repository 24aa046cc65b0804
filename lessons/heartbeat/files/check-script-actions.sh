#!/bin/bash
# Checks that a resource script starts and stops a unit, and that it can repeat both actions.
# $1 is a regular expression for the unit's name. The other arguments are the script and its arguments.
# The script runs in namespaces of its own, with a stand-in for systemctl, so no real service is affected.
[ -x "$2" ] || { echo "$2 is missing or not executable."; exit 1; }
unshare --mount --propagation slave --net --pid --kill-child --mount-proc bash -s "$@" <<'SCRIPT'
mount -n -t tmpfs none /run && mount -n -t tmpfs none /var/lib && mkdir -p /run/systemd/system || exit 1
echo "$1" > /run/unit-pattern
echo inactive > /run/unit-state
shift
cat > /run/systemctl <<'SYSTEMCTL'
#!/bin/bash
read -r pattern < /run/unit-pattern
read -r state < /run/unit-state
[[ " $* " =~ \ ($pattern)(\.service)?\  ]] || exit 0
for verb; do [[ $verb = -* ]] || break; done
case $verb in
start | restart) echo active > /run/unit-state ;;
stop) echo inactive > /run/unit-state ;;
is-active) echo "$state"; [ "$state" = active ] || exit 3 ;;
status) [ "$state" = active ] || exit 3; echo "Active: active (running)" ;;
show) [[ $* =~ --value|-P ]] && echo "$state" || echo "ActiveState=$state" ;;
*) exit 1 ;;
esac
SYSTEMCTL
chmod +x /run/systemctl && mount -n --bind /run/systemctl /usr/bin/systemctl || exit 1
for pair in start:active start:active stop:inactive stop:inactive; do
    action=${pair%:*}
    read -r before < /run/unit-state
    "$@" "$action" < /dev/null &> /dev/null
    code=$?
    read -r after < /run/unit-state
    [ "$after" = "${pair#*:}" ] || { echo "The $action action does not run systemctl $action for the service."; exit 1; }
    [ $code = 0 ] || { echo "The $action action exits with $code if the service is $before."; exit 1; }
done
echo "The start and stop actions work, and can be repeated."
SCRIPT
