/**
 * The part of the probe (cluster/probe.ts) that is about Corosync and Pacemaker, with the words and variables of that script.
 *
 * crm_mon, its dearest program, works out from the CIB all that is read of it, but for the node's name. So the node keeps its last answer
 * with the CIB that it was for, and while that is the same letter for letter, the answer stands: for every halab that looks, a check or a
 * window. Whether the DC's controller lives is asked each time; another's that hangs shows once pacemakerd has started it anew.
 * The CIB itself is always asked for. Pacemaker writes cib.xml a moment after a change, and without the status; and a crm_mon that stays
 * waits two seconds before it tells of one (tools/crm_mon.c, refresh_after_event).
 */
export const pacemakerProbe = String.raw`
  # After the CIB was heard; sets answer to what crm_mon says of it.
  status() {
    local cib=$answer file=/run/halab-status kept=
    ((code == 0)) || cib=
    [ ! -e "$file" ] || kept=$(< "$file")
    if [ -n "$cib" ] && [ "${'$'}{kept:0:${'$'}{#cib}+6}" = "$cib<said>" ]; then
      answer=${'$'}{kept:${'$'}{#cib}+6}
      section crm_mon 0 "$answer"
      return
    fi
    # Without the fencing history: it would have to ask one more daemon, and tell nothing while that hangs.
    hear crm_mon crm_mon --output-as=xml --inactive --exclude=fencing,tickets,attributes
    # While Pacemaker starts, crm_mon ends well without the node's name, or with nothing at all.
    [[ $code == 0 && $answer =~ \<last_update\ [^\>]*\ origin= ]] || return
    # With these, the same CIB means something else as time goes by.
    case $cib in
      '' | *date_expression* | *failure-timeout* | *reconnect_interval* | *shutdown-lock* | *node-pending-timeout*) return ;;
    esac
    # A CIB may hold passwords. Another look may read meanwhile; and where /run is full, nothing is kept.
    (umask 077; echo "$cib<said>$answer" > "$file.$$" && exec mv "$file.$$" "$file"; rm -f "$file.$$") 2> /dev/null
  }

  show corosync.conf /etc/corosync/corosync.conf
  if [ -n "$ring" ] && running corosync; then run quorum corosync-quorumtool -s; fi

  answer=
  if [ -n "$follower" ] && running pacemaker; then
    hear controller crmadmin --output-as=xml --status "$HOSTNAME" --timeout=2s
  fi
  # A node that follows the DC has nothing of its own to tell.
  if running pacemaker && [[ $answer != *'"S_NOT_DC"'* ]]; then
    hear cib cibadmin --query
    status
    # The DC alone is asked for its controller's state: it is the DC's own.
    if [[ $answer =~ \<current_dc\ [^\>]*\ name=\"([^\"]+)\" ]]; then
      unit=${'$'}{BASH_REMATCH[1]}
      if [[ $answer =~ \<last_update\ [^\>]*\ origin=\"([^\"]+)\" && $unit == "${'$'}{BASH_REMATCH[1]}" ]]; then
        run dc crmadmin --output-as=xml --status "$unit" --timeout=2s
      fi
    fi
    [ -z "$fencing" ] || run fencing stonith_admin --output-as=xml --history='*' --verbose
  fi
`;
