#!/bin/bash
# Prints the files on this node's own disk that symbolic links on a DRBD file system point to.
#
# Inputs: none.

for directory in $(findmnt -rno SOURCE,TARGET | awk '$1 ~ "^/dev/drbd[0-9]+$" { print $2 }'); do
  find "$directory" -xdev -type l -exec realpath --quiet --canonicalize-existing {} + |
    grep -v -e "^$directory/" -e "^$directory\$" -e '^/run/' -e '^/proc/'
done | sort -u | head -n 20
