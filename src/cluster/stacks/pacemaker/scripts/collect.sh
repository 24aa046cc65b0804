#!/bin/bash
# The Corosync and Pacemaker part of the collector. It runs inside collect_state
# (src/cluster/scripts/collect.sh) and uses its functions and these variables:
#   membership, follower, fencing  the flags of collect_state
#   query_timeout_seconds          how long to wait for one answer from a controller
#   enabled_units                  the units that start at boot
#   output, code                   the results of the last capture
#   lines                          the result of the last print_file
# shellcheck disable=SC2154

# Prints the crm_mon section for the CIB in output, and sets output to the status.
#
# crm_mon is the most expensive query, and all that halab reads from it except the node's name
# follows from the CIB. The node therefore caches the last status with its CIB, for every halab
# process, and reuses it while the CIB is identical. The DC's controller is still queried each
# time. A hung controller on another node shows up once pacemakerd has restarted it.
print_pacemaker_status() {
  local cib=$output file=/run/halab-status cached=''
  ((code == 0)) || cib=
  [ ! -e "$file" ] || cached=$(< "$file")
  if [ -n "$cib" ] && [ "${cached:0:${#cib}+6}" = "$cib<stat>" ]; then
    output=${cached:${#cib}+6}
    end_section crm_mon 0 "$output"
    return
  fi
  # The fencing history needs one more daemon, and crm_mon prints nothing while that one hangs.
  capture crm_mon crm_mon --output-as=xml --inactive --exclude=fencing,tickets,attributes
  # While Pacemaker starts, crm_mon can succeed without the node's name or without any output.
  [[ $code == 0 && $output =~ \<last_update\ [^\>]*\ origin= ]] || return
  # With these settings, the status of an unchanged CIB depends on the time.
  case $cib in
    '' | *date_expression* | *failure-timeout* | *reconnect_interval* | *shutdown-lock* | \
      *node-pending-timeout*) return ;;
  esac
  # The CIB may contain passwords, another collector may be reading the file, and /run may be full.
  (
    umask 077
    echo "$cib<stat>$output" > "$file.$$" && exec mv "$file.$$" "$file"
    rm -f "$file.$$"
  ) 2> /dev/null
}

# Prints the section with the result of "corosync -t", for the corosync.conf in lines. The node
# remembers the last file that passed, so that a poll normally starts no process for this test.
print_corosync_test() {
  local file=/run/halab-corosync-passed inputs
  inputs="${lines[*]}$(< /etc/hosts)."
  if [ -e "$file" ] && [ "$(< "$file")" = "$inputs" ]; then
    end_section corosync.test 0
    return
  fi
  # The test would log "exiting" while Corosync runs, so it gets /dev/null instead of the logs. It
  # sends no DNS query either, which could take longer than a poll.
  # shellcheck disable=SC2016
  RES_OPTIONS=attempts:0 run corosync.test unshare --mount sh -c '
    for log in /dev/log /var/log/corosync/*.log; do mount --bind /dev/null "$log" 2> /dev/null; done
    exec corosync -t'
  # corosync.conf may contain the cluster's key.
  ((code != 0)) || (umask 077 && echo "$inputs" > "$file") 2> /dev/null
}

collect_pacemaker() {
  local dc
  print_file corosync.conf /etc/corosync/corosync.conf
  [ ! -e /etc/corosync/corosync.conf ] || print_corosync_test
  if [ -n "$membership" ] && is_running corosync; then run quorum corosync-quorumtool -s; fi

  # The last of these lines tells whether Pacemaker's latest run ended with its own fencing.
  if [ -n "${enabled_units[pacemaker.service]}" ] && ! is_running pacemaker; then
    run pacemaker.exit journalctl --quiet --boot --reverse --lines=1 --output=short-monotonic \
      --identifier=pacemakerd --identifier=pacemaker-controld \
      --grep='Starting Pacemaker|We were allegedly just fenced'
  fi

  output=
  if [ -n "$follower" ] && is_running pacemaker; then
    capture controller crmadmin --output-as=xml --status "$HOSTNAME" --timeout="${query_timeout_seconds}s"
  fi
  # A node that follows the DC would only repeat the DC's status.
  if is_running pacemaker && [[ $output != *'"S_NOT_DC"'* ]]; then
    # Always query the CIB. cib.xml is written late and has no status section, and a long-running
    # crm_mon reports a change only after two seconds (refresh_after_event in tools/crm_mon.c).
    capture cib cibadmin --query
    print_pacemaker_status
    # Only the DC itself reports the state of its controller.
    if [[ $output =~ \<current_dc\ [^\>]*\ name=\"([^\"]+)\" ]]; then
      dc=${BASH_REMATCH[1]}
      if [[ $output =~ \<last_update\ [^\>]*\ origin=\"([^\"]+)\" &&
        $dc == "${BASH_REMATCH[1]}" ]]; then
        run dc crmadmin --output-as=xml --status "$dc" --timeout="${query_timeout_seconds}s"
      fi
    fi
    [ -z "$fencing" ] || run fencing stonith_admin --output-as=xml --history='*' --verbose
  fi
}
