# Succeeds if the heuristics that Corosync has loaded fail in namespaces that hide the service. A
# heuristic that only identifies a node would pass there, and would be wrong after a failover.
commands=$(corosync-cmapctl quorum.device.heuristics. 2>&1 | sed -n 's/.*\.exec_[^ ]* (str) = //p')
[ -n "$commands" ] || { echo "The running Corosync has no heuristic."; exit 1; }
# shellcheck disable=SC2317 # The shell in the namespaces calls this function.
run_without_service() {
    ! mountpoint --quiet /srv/data || umount --no-mtab --lazy /srv/data || return
    mount --no-mtab -t tmpfs none /sys && mount --no-mtab -t tmpfs none /run || return
    if [ -e /dev/drbd0 ]; then
        # DRBD must look like a secondary, whose device cannot be opened.
        sed 's|ro:Primary/Secondary|ro:Secondary/Primary|' /proc/drbd > /run/status && mknod /run/device b 0 0 &&
            mount --no-mtab --bind /run/status /proc/drbd && mount --no-mtab --bind /run/device /dev/drbd0 || return
    fi
    while read -r command; do
        $command < /dev/null > /dev/null 2>&1 || { echo "Without the service, a heuristic fails."; return; }
    done <<< "$1"
    echo "The heuristics also pass here when halab hides the service's mount, address and processes."
    return 1
}
export -f run_without_service
# As a slave, the mount namespace does not keep a file system busy that the cluster unmounts.
unshare --mount --propagation slave --net --pid --fork --mount-proc bash -c 'run_without_service "$1"' - "$commands"
