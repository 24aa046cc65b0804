#!/bin/bash
# Checks that DLM uses SCTP and fencing, at run time and in dlm.conf.
fail() { echo "$1"; exit 1; }
running=$(dlm_tool dump_config 2>&1)
[[ $running == *enable_fencing=* ]] || fail "dlm_controld does not respond."
[[ $running == *enable_fencing=1* ]] || fail "dlm_controld runs with fencing disabled."
! grep -qsE '^enable_fencing\s*=\s*0' /etc/dlm/dlm.conf || fail "dlm.conf disables fencing."
[ "$(< /sys/kernel/config/dlm/cluster/protocol)" = 1 ] ||
    fail "DLM uses TCP. dlm_controld selects the protocol only when it starts."
[[ $running =~ protocol=[[:alnum:]]+\ \(cli ]] || grep -qsiE '^protocol\s*=\s*(sctp|1)\b' /etc/dlm/dlm.conf ||
    fail "Neither dlm.conf nor the daemon's arguments select SCTP."
echo "DLM uses SCTP, and its fencing is enabled."
