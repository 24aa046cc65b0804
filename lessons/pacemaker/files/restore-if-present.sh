#!/bin/bash
# Reverts the change that edit-if-present.sh made to the file $1.
[ ! -f "$1" ] || cp /run/halab-kept "$1"
