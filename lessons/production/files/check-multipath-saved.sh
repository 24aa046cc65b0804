#!/bin/bash
# Compares multipathd's names and queueing with the configuration files.
settings='^\s*(wwid|alias|devnode|no_path_retry|user_friendly_names) '
saved=$(multipath -t | grep -E "$settings")
running=$(multipathd show config | grep -E "$settings") || { echo "multipathd does not respond."; exit 1; }
[ "$saved" = "$running" ] || { echo "The files differ from the configuration that multipathd has loaded."; exit 1; }
for name in sbd data reserved; do
    [[ $saved == *"alias \"$name\""* ]] || grep -qs "^$name " /etc/multipath/bindings ||
        { echo "No file defines the alias $name."; exit 1; }
done
echo "multipathd has loaded the current files."
