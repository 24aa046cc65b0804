#!/bin/bash
# Prints the sizes of the GFS2 file system at $1 and of its journals.
directory=$1
read -r type blocks block_bytes < <(stat --file-system --format '%T %b %S' $directory 2>&1)
[[ $type == *gfs2 ]] || { echo "$directory is not a GFS2 mount."; exit 1; }
# gfs2_edit takes no locks, so it can miss a new journal. This mount ends with its namespace.
journals=$(unshare --mount sh -c "mount -n -t gfs2meta $directory /mnt && stat -c %s /mnt/jindex/*" 2>&1) ||
    { echo "$journals"; exit 1; }
size_mib=$((blocks * block_bytes >> 20))
echo "Size: $size_mib MiB. Journals in MiB:$(for bytes in $journals; do echo -n " $((bytes >> 20))"; done)."
