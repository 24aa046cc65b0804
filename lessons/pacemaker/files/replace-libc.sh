# Replaces the C library as dpkg does: running processes keep the old, unlinked file.
library=/usr/lib/$(uname -m)-linux-gnu/libc.so.6
cp --preserve=all $library $library.new
mv $library.new $library
