#!/bin/bash
# Releases all NFS mounts before a shutdown. An open file would keep a detached mount alive, and the
# shutdown would then wait for a server that is already off.
findmnt --list --noheadings --types nfs,nfs4 --output TARGET | while read -r target; do
  timeout --signal KILL 10 fuser --silent --kill --ismountpoint --mount "$target"
done
umount --all --force --lazy --types nfs,nfs4
