- name: library-link-in-usr-lib
  task: prepare
  expected: passed
  why: The dynamic loader also searches /usr/lib, so dlm_stonith finds the link there.
  apply:
  - 'on':
    - node1
    - node2
    - node3
    run: |
      LIB=$(ls /usr/lib/*/libstonithd.so.56)
      ln -s $LIB /usr/lib/libstonithd.so.26
      rm ${LIB%.56}.26
      test -z "$(LD_PRELOAD=libstonithd.so.26 /bin/true 2>&1)"
  - 'on':
    - node1
    - node2
    - node3
    run: |
      LIB=$(ls /usr/lib/*/libstonithd.so.56)
      ln -sf $LIB ${LIB%.56}.26
      rm -f /usr/lib/libstonithd.so.26
