#!/bin/bash
# Prints "free BLOCKS BLOCK-SIZE" for the root filesystem and "package NAME STATUS" per package.
#
# Input:
#   packages  the package names, separated by spaces
: "${packages:?}"

stat -f -c 'free %f %S' /
# dpkg-query expands the format's fields, and each package must be a separate argument.
# shellcheck disable=SC2016,SC2086
dpkg-query -W -f 'package ${Package} ${db:Status-Status}\n' $packages 2>/dev/null
