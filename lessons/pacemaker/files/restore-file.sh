#!/bin/bash
# Reverts edit-file.sh on the file $1, including its time stamp, so that Heartbeat needs no reload.
[ ! -f "$1" ] || cp --preserve /run/halab-kept "$1"
