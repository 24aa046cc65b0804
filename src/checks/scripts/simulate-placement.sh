#!/bin/bash
# Runs Pacemaker's scheduler on a changed copy of the CIB. Prints the scores and the resulting
# status in crm_simulate's XML format.
#
# Inputs:
#   attributes  lines of the form "NODE NAME [VALUE]"; without a value, the attribute is removed
#   without     the name of the constraint elements to remove, such as rsc_colocation, or empty

set -e -o pipefail
cib=$(cibadmin --query)
# A ping resource can give its attribute another name.
ping_name=
[[ ${attributes?} != *' pingd'* ]] ||
  ping_name=$(xmllint --xpath "string(//primitive[@type='ping']//nvpair[@name='name']/@value)" - <<< "$cib")
# cibadmin prints one tag per line.
changes=$attributes awk -v without="${without?}" -v ping_name="${ping_name:-pingd}" '
  function read_attribute(name) {
    if (!match($0, " " name "=\"[^\"]*")) return ""
    return substr($0, RSTART + length(name) + 3, RLENGTH - length(name) - 3)
  }
  BEGIN {
    for (i = split(ENVIRON["changes"], lines, "\n"); i > 0; i--) {
      split(lines[i], field, " ")
      if (field[2] == "pingd") field[2] = ping_name
      is_changed[field[1], field[2]] = 1
      if (field[3] != "") added[field[1]] = added[field[1]] "<instance_attributes id=\"halab-set-" i \
        "\"><nvpair id=\"halab-value-" i "\" name=\"" field[2] "\" value=\"" field[3] "\"/></instance_attributes>"
    }
  }
  $1 == "<" without { is_skipping = !/\/>$/; next }
  is_skipping { is_skipping = $1 != "</" without ">"; next }
  $1 == "<node" || $1 == "<node_state" { node = read_attribute("uname") }
  $1 == "</nodes>" { node = "" }
  $1 == "<nvpair" && (node, read_attribute("name")) in is_changed { next }
  $1 == "<node" { end = sub(/\/>$/, ">") ? "</node>" : ""; $0 = $0 added[node] end }
  { print }' <<< "$cib" |
  crm_simulate --xml-pipe --simulate --show-scores --output-as=xml |
  sed '/<cluster_status>/,/<\/cluster_status>/d; /<transition>/,/<\/transition>/d'
