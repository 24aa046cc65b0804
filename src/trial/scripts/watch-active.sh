#!/bin/bash
# Prints "yes" or "no" and the boot ID about once a second. "yes" means that this node is active.
#
# Inputs:
#   address  the IPv4 address that the active node has, or empty
#   command  a command that succeeds on the active node, if address is empty
: "${address?}" "${command?}"

# Reading from a pipe waits without starting a process, which is slow under emulation.
exec {pipe}<> <(:)
# Each command gets a process group, so that a timeout can kill all of it.
set -m

is_active() {
  if [ -n "$address" ]; then
    [[ $(< /proc/net/fib_trie) =~ " $address"[[:space:]]+"/32 host LOCAL" ]]
    return
  fi
  { (eval "$command"); echo $? >&"$pipe"; } &> /dev/null < /dev/null &
  # A frozen service leaves the command waiting, and is not active.
  read -r -t 5 -u "$pipe" status || { kill -KILL -- "-$!"; status=1; }
  wait $!
  return "$status"
} 2> /dev/null

boot_id=$(< /proc/sys/kernel/random/boot_id)
while if is_active; then echo "yes $boot_id"; else echo "no $boot_id"; fi; do
  read -r -t 1 -u "$pipe" _
done
