#!/bin/bash
# Checks that an XPath expression ($1) matches an element of the CIB, and prints a message ($2) if
# it does not. cibadmin reports a missing element as "No such device or address", with exit code 105
# (CRM_EX_NOSUCH). Its other errors, such as a stopped cluster, are printed as they are.
error=$(cibadmin --query --xpath "$1" 2>&1 > /dev/null)
case $? in
    0) exit 0 ;;
    105) echo "$2" ;;
    *) echo "$error" ;;
esac
exit 1
