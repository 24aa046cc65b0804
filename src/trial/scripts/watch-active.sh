#!/bin/bash
# Prints "yes" or "no" about once a second, depending on whether this node is active.
#
# Inputs:
#   address  the IPv4 address that the active node has, or empty
#   command  a command that succeeds on the active node, if address is empty
: "${address?}" "${command?}"

is_active() {
  if [ -z "$address" ]; then
    (eval "$command") &> /dev/null < /dev/null
  else
    [[ $(< /proc/net/fib_trie) =~ " $address"[[:space:]]+"/32 host LOCAL" ]]
  fi
}

# Reading from a silent pipe waits without starting a process, which is slow under emulation.
exec {silent}<> <(:)
while if is_active; then echo yes; else echo no; fi; do
  read -r -t 1 -u "$silent" _
done
