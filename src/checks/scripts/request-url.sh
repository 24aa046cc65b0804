#!/bin/bash
# Requests URLs in turn, each on a new connection, until one gets no response. Prints each body,
# followed by a line "--halab-response CURL-EXIT-CODE HTTP-STATUS".
#
# Inputs:
#   urls  the URLs, one per line

mapfile -t list <<< "${urls:?}"
curl --disable --silent --globoff --noproxy '*' --fail-early --max-time 3 \
  --header 'Connection: close' --write-out '\n--halab-response %{exitcode} %{http_code}\n' \
  "${list[@]}"
exit 0
