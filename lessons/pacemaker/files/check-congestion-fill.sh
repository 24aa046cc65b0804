#!/bin/bash
# Checks that congestion-fill of far is smaller than its send buffer, in far.res and, if far is
# connected on this node, in the running configuration.

# Prints the option $2 of the configuration $1 in bytes, or 0. A plain number counts $3 bytes.
read_bytes() {
    local pattern="[[:space:]]$2[[:space:]]+([0-9]+)([sKkMmGg]?);" unit_bytes=$3
    [[ $1 =~ $pattern ]] || { echo 0; return; }
    case ${BASH_REMATCH[2]} in
        s) unit_bytes=512 ;;
        [Kk]) unit_bytes=$((1 << 10)) ;;
        [Mm]) unit_bytes=$((1 << 20)) ;;
        [Gg]) unit_bytes=$((1 << 30)) ;;
    esac
    echo $((10#${BASH_REMATCH[1]} * unit_bytes))
}

# Exits unless the sizes in the configuration $1 are in order. $2 names that configuration.
compare_sizes() {
    local fill_bytes buffer_bytes
    fill_bytes=$(read_bytes "$1" congestion-fill 512)
    buffer_bytes=$(read_bytes "$1" sndbuf-size 1)
    # Without sndbuf-size, the kernel grows the buffer up to this limit.
    ((buffer_bytes > 0)) || buffer_bytes=$(cut -f 3 /proc/sys/net/ipv4/tcp_wmem)
    ((fill_bytes > 0)) || { echo "congestion-fill is not set in $2."; exit 1; }
    ((fill_bytes < buffer_bytes)) ||
        { echo "In $2, congestion-fill is $((fill_bytes / 1024))K, but the send buffer holds only $((buffer_bytes / 1024))K."; exit 1; }
}

configured=$(drbdadm dump far 2> /dev/null) || { echo "drbdadm cannot read the resource far."; exit 1; }
compare_sizes "$configured" far.res
running=$(drbdsetup show far 2> /dev/null)
[[ $running != *'net {'* ]] || compare_sizes "$running" "the running configuration"
echo "congestion-fill is smaller than the send buffer."
