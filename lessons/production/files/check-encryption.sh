#!/bin/bash
# Checks that Corosync uses a cipher, and that its key is secret.
fail() { echo "$1"; exit 1; }
totem=$(corosync-cmapctl totem.) || fail "Corosync does not respond."
[[ $totem == *"crypto_cipher (str) = aes"* ]] || fail "The running Corosync uses no cipher."
grep -qE '^\s*crypto_cipher\s*:\s*aes' /etc/corosync/corosync.conf || fail "corosync.conf sets no cipher."
key=$(sed -n 's/^totem.keyfile (str) = //p; s|^totem.key (.*|/etc/corosync/corosync.conf|p' <<< "$totem")
[ -s "${key:=/etc/corosync/authkey}" ] || fail "$key is missing or empty."
[[ $(stat -L -c '%u %g %a' "$key") =~ ^0\ (0\ ..0|.*00)$ ]] || fail "Users other than root have access to $key."
echo "Corosync encrypts with the key in $key."
