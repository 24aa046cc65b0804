#!/bin/bash
# Prints the settings that delay a failover as "setting KEY TEXT", then recent journal lines, and
# then "now TIME". A daemon that does not answer contributes no settings.
#
# Inputs:
#   pattern          a PCRE2 pattern that selects the journal lines
#   max_age_seconds  how far back to read
: "${pattern:?}" "${max_age_seconds:?}"
since=$((EPOCHSECONDS - max_age_seconds))

print_corosync() {
  timeout 10 corosync-cmapctl runtime.config.totem. quorum.device. | awk -F '[. ]' '
    $4 ~ /^(token|consensus)$/ { print "setting corosync " $4 "=" $NF "ms" }
    $3 == "timeout" { print "setting corosync quorum device timeout=" $NF "ms" }'
}

print_pacemaker() {
  timeout 10 cibadmin --query --scope configuration | awk '
    function get(name) {
      if (match($0, " " name "=\"[^\"]*")) return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3)
    }
    /<primitive / { id = get("id"); key = get("type") == "ping" ? "ping" : "monitor:" id }
    /<primitive .*class="stonith"/ { print "setting fence-device", id }
    /<op .*name="monitor"/ { print "setting", key, id, "monitor interval=" get("interval"), get("role") }
    / name="dampen"/ { print "setting ping dampen=" get("value") }
    / name="(pcmk_delay_(base|max)|priority-fencing-delay|stonith-watchdog-timeout)"/ {
      print "setting fencing " get("name") "=" get("value")
    }'
}

print_sbd() {
  local device
  device=$(sed -nE 's/^SBD_DEVICE="?([^;"]*).*/\1/p' /etc/default/sbd)
  [ -z "$device" ] ||
    timeout 10 sbd -d "$device" dump | awk '/msgwait/ { print "setting fencing SBD msgwait=" $NF "s" }'
}

print_heartbeat() {
  local deadtime
  deadtime=$(timeout 10 cl_status hbparameter -p deadtime) && echo "setting heartbeat deadtime=$deadtime"
}

# ping-timeout is in tenths of a second (drbd.conf(5)).
print_drbd() {
  timeout 10 drbdsetup show --show-defaults | awk '
    $1 == "ping-int" { print "setting drbd DRBD ping-int=" $2 + 0 "s" }
    $1 == "ping-timeout" { print "setting drbd ping-timeout=" $2 / 10 "s" }'
}

# dump_keepalived is in cluster/scripts/dump-keepalived.sh.
print_keepalived() {
  dump_keepalived | awk -F ' = ' '
    /^-/ { key = "" }
    /^ VRRP Instance/ { key = "vrrp:" $2 }
    /^ VRRP Script/ { key = "script:" $2 }
    /Health checkers/ { key = "lvs" }
    { sub(/^ */, "", $1); name = tolower($1) }
    key ~ /^vrrp/ && name == "advert interval" { print "setting", key, "advert_int=" $2 }
    key ~ /^script/ && name ~ /^(interval|fall)$/ { print "setting", key, name "=" $2 }
    key != "lvs" { next }
    name == "timeout" { print "setting lvs connect_timeout=" $2 + 0 "s" }
    name == "retries" { print "setting lvs retry=" $2 }
    # These two are in microseconds.
    name == "delay loop" { print "setting lvs delay_loop=" $2 / 1e6 "s" }
    name == "delay before retry" { print "setting lvs delay_before_retry=" $2 / 1e6 "s" }'
}

# The runtime API of HAProxy does not report these settings.
print_haproxy() {
  awk '
    { sub(/#.*/, "") }
    $1 == "defaults" { key = "haproxy" }
    $1 ~ /^(backend|listen)$/ { key = "haproxy:" $2 }
    $1 ~ /server$/ {
      for (i = 2; i < NF; i++) if ($i ~ /^(inter|fastinter|fall)$/) print "setting", key, $i "=" $(i + 1), "in haproxy.cfg"
    }' /etc/haproxy/haproxy.cfg
}

print_patroni() {
  curl -fs -m 5 http://127.0.0.1:8008/config | grep -oE '"(ttl|loop_wait)": [0-9]+' |
    sed -E 's/"(.*)": (.*)/setting patroni \1=\2s/'
}

for unit in corosync pacemaker sbd heartbeat keepalived haproxy patroni; do
  [ ! -d "/sys/fs/cgroup/system.slice/$unit.service" ] || "print_$unit"
done
[ ! -e /proc/drbd ] || print_drbd
journalctl --no-pager --output=short-unix --since="@$since" --case-sensitive=false --grep="$pattern"
echo "now $EPOCHREALTIME"
