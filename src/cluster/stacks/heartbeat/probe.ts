/**
 * The part of the probe (cluster/probe.ts) that is about Heartbeat, with the words of that script. It starts no program on a machine
 * that has none of Heartbeat's files, and those for cl_status only where it runs.
 */
export const heartbeatProbe = `
  show ha.cf /etc/ha.d/ha.cf
  show haresources /etc/ha.d/haresources
  show authkeys /etc/ha.d/authkeys
  [ ! -e /etc/ha.d/authkeys ] || run authkeys.mode stat --format=%a /etc/ha.d/authkeys
  if running heartbeat; then
    # Its pid is written anew each time that it reads ha.cf, also after "heartbeat -r".
    if [ /etc/ha.d/ha.cf -nt /run/heartbeat.pid ]; then echo yes; fi
    section heartbeat.outdated 0
    run heartbeat cl_status hbstatus -v
    run heartbeat.holds cl_status rscstatus
  fi
`;
