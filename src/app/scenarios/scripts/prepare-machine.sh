#!/bin/bash
# Makes a new VM more like an ordinary Debian server.
#
# Inputs:
#   hosts  the lines of /etc/hosts for the lab's machines
: "${hosts:?}"

grep -qxF "$hosts" /etc/hosts || echo "$hosts" >> /etc/hosts
# The box disables all services, so that learners start them. Debian enables a new service.
sed -i '/^disable \*/d' /etc/systemd/system-preset/00-halab.preset
