#!/bin/bash
# Fills a file system, including the blocks reserved for root.
#
# Input:
#   path  a directory on the file system
: "${path:?}"

cd -- "$path" || exit
free=$(( $(stat -f -c '%f * %S' .) ))
# fallocate may refuse the full amount, and can fail altogether on GFS2, so dd fills the rest.
for spare in 0 4 16 64; do
  fallocate -l $(( free - spare * 1048576 )) halab-fault-fill && break
done
report=$(LC_ALL=C dd if=/dev/zero of=halab-fault-rest bs=64k 2>&1) || true
[[ $report == *'No space left'* ]] || { echo "$report" >&2; exit 1; }
sync halab-fault-fill || exit
# A service frees space when it exits or rotates a log. The loop holds no file open between its
# writes, so the file system can still be unmounted, which ends it.
# shellcheck disable=SC2016
systemd-run --quiet --collect --setenv=fill="$PWD/halab-fault" bash -c 'while [ -e "$fill-fill" ]; do
  dd if=/dev/zero of="$fill-rest" bs=64k count=2048 oflag=append conv=notrunc,nocreat; sleep 2
done 2> /dev/null'
