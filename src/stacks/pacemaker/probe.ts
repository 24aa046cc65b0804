/** The part of the probe (cluster/probe.ts) that is about Corosync and Pacemaker, with the words and variables of that script. */
export const pacemakerProbe = String.raw`
  show corosync.conf /etc/corosync/corosync.conf
  if [ -n "$ring" ] && running corosync; then run quorum corosync-quorumtool -s; fi

  answer=
  if [ -n "$follower" ] && running pacemaker; then
    hear controller crmadmin --output-as=xml --status "$HOSTNAME" --timeout=2s
  fi
  # A node that follows the DC has nothing of its own to tell.
  if running pacemaker && [[ $answer != *'"S_NOT_DC"'* ]]; then
    # Without the fencing history: it would have to ask one more daemon, and tell nothing while that hangs.
    hear crm_mon crm_mon --output-as=xml --inactive --exclude=fencing,tickets,attributes
    # The DC alone is asked for its controller's state: it is the DC's own.
    if [[ $answer =~ \<current_dc\ [^\>]*\ name=\"([^\"]+)\" ]]; then
      unit=${'$'}{BASH_REMATCH[1]}
      if [[ $answer =~ \<last_update\ [^\>]*\ origin=\"([^\"]+)\" && $unit == "${'$'}{BASH_REMATCH[1]}" ]]; then
        run dc crmadmin --output-as=xml --status "$unit" --timeout=2s
      fi
    fi
    run cib cibadmin --query
    [ -z "$fencing" ] || run fencing stonith_admin --output-as=xml --history='*' --verbose
  fi
`;
