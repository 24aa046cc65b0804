# shellcheck shell=sh
# crm_mon, pcs, corosync-quorumtool and several network tools are in sbin but work without sudo.
PATH="/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin"
