#!/bin/bash
# Checks that the GFS2 file system at $1 uses DLM.
directory=$1
number=$(findmnt --noheadings --raw --output MAJ:MIN $directory)
for fs in /sys/fs/gfs2/*; do
    [[ -e $fs/id && $(< "$fs/id") == "$number" ]] || continue
    protocol=$(< "$fs/lock_module/proto_name")
    echo "$directory uses $protocol."
    [ "$protocol" = lock_dlm ]
    exit
done
echo "$directory is not a GFS2 mount."
exit 1
