#!/bin/bash
# Prints the fencing policy of r0, from its configuration and from the kernel.
# Unlike "drbdadm dump r0", a dry run includes the settings of the common section.
policy() { grep -oP 'fencing[=\s]+\K[a-z-]+' || echo dont-care; }
configured=$(drbdadm --dry-run attach r0 2> /dev/null | policy) running=$(drbdsetup show r0 | policy)
echo "The configuration sets the policy $configured, and the running resource uses $running."
