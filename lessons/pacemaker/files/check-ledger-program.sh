#!/bin/bash
# Checks that the ledger script is installed, has valid syntax and contains its main parts.
[ -x /usr/local/sbin/ledger ] || { echo "There is no program /usr/local/sbin/ledger here."; exit 1; }
bash -n /usr/local/sbin/ledger 2>&1 || exit 1
for word in recover run TERM journal records 'SECONDS < 40'; do
    grep -q -- "$word" /usr/local/sbin/ledger || { echo "The program is incomplete. Missing: $word."; exit 1; }
done
echo "The program is complete."
