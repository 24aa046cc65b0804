// The rootless lab inside another root, as root.

import { describeProcess, Failed } from './namespace.ts';
import {
  assertRunning,
  buildBox,
  firstLessons,
  install,
  keyboard,
  lesson,
  minute,
  needed,
  step,
  takeDown,
  unpack,
} from './steps.ts';

async function setUp(inside) {
  const at = keyboard(inside);
  await unpack(at);
  await install(at);
  return at;
}

/** A walk from the set-up to the end of the machines, with these things done on them. */
const onMachines =
  (...things) =>
  async (inside) => {
    const at = await setUp(inside);
    await buildBox(inside, at);
    await needed('up --yes', at.quietly('up --yes', { limit: 10 * minute }));
    await step('three machines run', () => assertRunning(at));
    for (const thing of things) await thing(at, inside);
    await takeDown(inside, at);
  };

async function drbd(at) {
  await needed(
    'reset drbd: its start is built',
    at.quietly('reset drbd --forget-later --yes', { limit: 20 * minute }),
  );
  await lesson(at, 'drbd');
  await step('reset drbd', at.quietly('reset drbd --yes', { limit: 5 * minute }));
}

/** Everything is killed, as by a crash of the computer: only the disk is left. */
const crash = (at, inside) =>
  step('all killed (-9), then up: the machines run', async () => {
    const killed = inside.others();
    for (const pid of killed) process.kill(pid, 'SIGKILL');
    await at.halab('up --yes', { limit: 10 * minute });
    await assertRunning(at);
    return `${killed.length} processes were killed`;
  });

/** The walks, by the name of their part. */
export const rootless = {
  doctor: setUp,
  quick: onMachines((at) => lesson(at, 'meet-your-machines')),
  lessons: onMachines(firstLessons),
  drbd: onMachines(drbd, crash),
  all: onMachines(firstLessons, drbd, crash),
};

/**
 * Here libvirt waits 40 s for each QEMU that has ended, and answers nobody meanwhile: doctor must say
 * why, and nothing may begin that would hang.
 */
export async function withoutInit(inside) {
  const at = keyboard(inside);
  await unpack(at);
  await install(at, { outcome: { code: 3, says: /nothing is lacking|still lacking/ } });
  await step('doctor names the process 1 that takes in no dead', async () => {
    const { findings } = JSON.parse(await at.halab('doctor --json', { code: 3 }));
    const named = findings.find(({ id, status }) => id === 'reaping' && status === 'missing');
    if (named === undefined) throw new Failed(JSON.stringify(findings, null, 2));
    return named.found;
  });
  await step(
    'up --yes refuses, and says why',
    at.quietly('up --yes', { code: 3, says: /process 1/ }),
  );
  await step('nothing runs', async () => {
    const found = inside.others().map(describeProcess);
    const living = found.filter((told) => !told.includes('zombie'));
    if (living.length > 0) throw new Failed(living.join('\n'));
    return `${found.length} dead were not taken in`;
  });
}
