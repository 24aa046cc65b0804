#!/bin/bash
# Sets an attribute of an operation. Arguments: AGENT-TYPE OPERATION ATTRIBUTE VALUE.
cibadmin --query --scope resources |
    sed "/type=\"$1\"/,/<\/primitive>/{/name=\"$2\"/{s/ $3=\"[^\"]*\"//;s/<op /&$3=\"$4\" /}}" |
    cibadmin --replace --scope resources --xml-pipe
