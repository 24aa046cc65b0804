#!/bin/bash
# Runs the alert agent of the log file with a test event. It runs in a mount namespace in which
# a temporary file replaces the log file.
fail() { echo "$1"; exit 1; }
log=/var/log/cluster-events.log
[ -f $log ] || fail "$log does not exist."
cib=$(cibadmin --query --scope configuration) || exit 1
query() { xmllint --xpath "$1" - <<< "$cib"; }
alert="(//alert[recipient/@value='$log'][not(select/*) or select/select_resources])[1]"
agent=$(query "string($alert/@path)")
[ -n "$agent" ] || fail "No alert sends resource events to $log."
# Pacemaker passes instance attributes to the agent as environment variables.
attributes="($alert | $alert/recipient[@value='$log'])/instance_attributes/nvpair"
count=$(query "count($attributes)") variables=()
for ((i = 1; i <= count; i++)); do
    variables+=("$(query "concat(($attributes)[$i]/@name, '=', ($attributes)[$i]/@value)")")
done
copy=$(mktemp) && trap 'rm -f "$copy"' EXIT && chown hacluster "$copy" || exit 1
unshare --mount --propagation slave sh -c 'mount --no-mtab --bind "$1" "$2" && shift 2 && exec "$@"' - "$copy" $log \
    setpriv --reuid=hacluster --regid=haclient --init-groups env "${variables[@]}" \
    CRM_alert_{version=3.0.0,kind=resource,rsc=vip,task=start,interval=0,desc=ok,rc=0,target_rc=0,status=0} \
    CRM_alert_{recipient=$log,node="$HOSTNAME",node_sequence=1,timestamp="$(date +%T)",timestamp_epoch="$EPOCHSECONDS"} \
    "$agent" > /dev/null 2>&1 < /dev/null
[ -s "$copy" ] || fail "$agent wrote nothing for a test event."
echo "$agent has recorded a test event in a temporary file."
