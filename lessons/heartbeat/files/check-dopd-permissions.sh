#!/bin/bash
# Checks that only the group haclient can run DRBD's programs as root.
for program in /usr/lib/drbd/drbdsetup-84 /usr/sbin/drbdmeta; do
    found=$(stat --format='%U:%G %A' $program)
    [[ $found = root:haclient\ -??s??x??- ]] || { echo "$program is $found."; exit 1; }
    override=$(dpkg-statoverride --list $program) ||
        { echo "dpkg-statoverride has no entry for $program, so a package update would reset its mode."; exit 1; }
    [[ $override = root\ haclient\ [46]?[157][046]\ * ]] ||
        { echo "A package update would apply this entry of dpkg-statoverride: $override"; exit 1; }
done
echo "Both programs are setuid root for the group haclient."
