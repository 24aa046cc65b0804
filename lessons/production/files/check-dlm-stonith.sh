#!/bin/bash
# Asks the dynamic linker whether dlm_stonith would find the fencing library.
name=$(grep -aom 1 'libstonithd\.so\.[0-9]*' /usr/sbin/dlm_stonith)
# With this variable, the dynamic linker lists the libraries and runs nothing.
loaded=$(LD_TRACE_LOADED_OBJECTS=1 LD_PRELOAD=$name /usr/sbin/dlm_stonith 2>&1)
[[ $loaded =~ "$name => "(/[^ ]+) ]] || { echo "The dynamic linker cannot load $name."; exit 1; }
grep -q stonith_api_kick "${BASH_REMATCH[1]}" || { echo "$name is not the fencing library."; exit 1; }
echo "The dynamic linker finds $name."
