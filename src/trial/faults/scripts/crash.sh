#!/bin/bash
# Crashes the kernel, which reboots 20 s later. It has no inputs. The crash is delayed by a second
# so that the SSH command can return first.
sysctl -q kernel.panic=20 kernel.sysrq=1
systemd-run --quiet --on-active=1 --timer-property=AccuracySec=100ms \
  sh -c "echo c > /proc/sysrq-trigger"
