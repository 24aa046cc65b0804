#!/bin/bash
# Checks that the running print-audit appends to its old records, on the replicated disk.
pid=$(systemctl show --property MainPID --value print-audit.service)
[ "$pid" != 0 ] || { echo "print-audit is not running here."; exit 1; }
file=$(readlink "/proc/$pid/fd/1")
[ "$file" = /srv/data/audit/records ] || { echo "print-audit writes to $file."; exit 1; }
grep -q '^2019-03-01 ' "$file" || { echo "$file lacks the existing records."; exit 1; }
echo "print-audit appends to the existing records in $file."
