#!/bin/bash
# Tests whether the server of an NFS mount responds, using statfs(2), which no cache can satisfy.
# Starts no process and succeeds if the directory is not an NFS mount.
#
# Inputs:
#   target          the mount point
#   escaped_target  the mount point as /proc/self/mounts writes it, with octal escapes

: "${target:?}" "${escaped_target:?}"
while read -r _ mount_point type _; do
  if [[ $mount_point == "$escaped_target" && $type == nfs* ]]; then
    exec stat --file-system --format=%T -- "$target"
  fi
done < /proc/self/mounts
true
