#!/bin/bash
# Prints the CIB with XML namespaces that show what the user $1 may read and write.
# cibadmin 3.0.0 does not escape double quotes in this output, and an XPath may contain them.
cibadmin --query --show-access=namespace --user "$1" | sed '/acl_permission /s/xpath=".*"/xpath=""/'
