#!/bin/bash
# Prints the servers of the running HAProxy in the CSV format of "show stat", or nothing if HAProxy
# is not running. Also prints "changed FILE" for each configuration file that is missing or newer
# than the worker. The master socket belongs to the systemd unit, and the admin socket to Debian's
# configuration file. Either is enough.
#
# Inputs:
#   trial  the text of try-haproxy.py, whose output then follows, or empty
#   url    the URL that the trial requests, or empty

{ read -r pid < /run/haproxy.pid && mapfile -d '' arguments < "/proc/$pid/cmdline"; } 2> /dev/null || exit 0
answer=$(socat -t 10 - /run/haproxy-master.sock <<< '@1 show info float; @1 show stat -1 4 -1; quit' 2>&1) ||
  answer=$(socat -t 10 - /run/haproxy/admin.sock <<< 'show info float; show stat -1 4 -1')
[[ $answer =~ Start_time_sec:\ ([0-9.]+).*(#\ pxname.*) ]] || { echo "HAProxy does not report its state"; exit 1; }
started=${BASH_REMATCH[1]} servers=${BASH_REMATCH[2]}
echo "$servers"
shopt -s nullglob
files=()
for index in "${!arguments[@]}"; do
  [ "${arguments[index]}" = -f ] || continue
  path=${arguments[index + 1]}
  [ -e "$path" ] || { echo "changed $path"; exit; }
  if [ -d "$path" ]; then files+=("$path"/*.cfg); else files+=("$path"); fi
done
changed=$(find -L "${files[@]}" -newermt "@$started" -printf 'changed %p\n')
[[ -z $changed && -n ${trial?} ]] || { echo "$changed"; exit; }

# The trial takes seconds, so it runs once for each worker. Its own session lets it finish after a
# poll has timed out.
: "${url?}"
result=/run/halab-haproxy-$started-${url//[^[:alnum:]]/_}
# shellcheck disable=SC2016
[ -e "$result" ] || servers=$servers setsid --wait flock /run/halab-haproxy.lock \
  sh -c '[ -e "$0" ] || { "$@" > "$0.new" 2>&1 && mv "$0.new" "$0"; }' "$result" \
  timeout --signal=KILL 90 unshare --net --mount --pid --kill-child python3 -IS -c "$trial" "$url" "${files[@]}" \
  &> /dev/null || { tail -n 1 "$result.new"; exit 1; }
echo "$(< "$result")"
