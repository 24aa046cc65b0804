import { $ } from 'zx';
import { labCalled, main, median, time, times, vagrantOf } from './measure.ts';

/** One `vagrant ssh -c` for each fact that an observation reads on a machine. */
const facts = [
  'hostname',
  'date +%s.%N',
  'ip -j address',
  'cat /etc/hosts',
  'cat /proc/self/mounts',
  'cat /proc/fs/nfs/exports || true',
  'systemctl show corosync pacemaker pcsd apache2 nfs-server cups',
  'sudo corosync-quorumtool -s || true',
  'sudo cat /etc/corosync/corosync.conf || true',
  'sudo crm_mon --output-as=xml --inactive || true',
  'sudo cibadmin --query || true',
  'cat /proc/drbd || true',
];

/** A warm `halab check` against the same facts by `vagrant ssh -c`. */
export async function check({ lab, say }) {
  const found = await labCalled(lab);
  const vagrant = await vagrantOf(found);
  // A check that fails has done all its work too: exit code 1 is an answer, anything above is not.
  const once = async () => {
    const { exitCode } = await $({
      nothrow: true,
    })`${process.execPath} ${main} --lab ${lab} check --json`;
    if (exitCode > 1) throw new Error(`halab check ended with ${exitCode}: is the lab up?`);
  };
  await once(); // Opens the connections: a warm lab has them.
  const own = median(await times(5, once));
  say(`halab check, median of 5: ${(own / 1000).toFixed(2)} s`);
  const peer = await time(async () => {
    for (const { name } of found.machines)
      for (const fact of facts) await vagrant('ssh', name, '-c', fact);
  });
  say(
    `vagrant ssh -c, ${facts.length} facts on ${found.machines.length} machines: ${(peer / 1000).toFixed(1)} s`,
  );
  return peer / own;
}
