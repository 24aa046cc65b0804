// `npm run e2e:host -- debian13`: another distribution's userland as host of the lab, in a root of its
// own: from a clone through the set-up, the first lessons, DRBD, resets, drills and a crash to
// `destroy`, and a proof that nothing is left. Needs root, mmdebstrap, and a kernel with overlayfs.
//
//   --part PART   doctor: the set-up alone; quick: machines and the first lesson; lessons: the first three
//                 with drills and a reset; drbd: DRBD, a reset and a crash; all: both of these (default);
//                 offline: a new user without a network, given the box as a file, through the first three lessons;
//                 libvirt: the system's libvirt in a network of its own, with lessons, faults and a second lab
//   --no-init     process 1 takes in no dead, as in a container without an init: doctor must tell it, and
//                 nothing may hang for minutes
//
// The root is kept in HALAB_CI_HOME (~/.cache/halab-ci) by the hash of its inputs, and used as the
// lower layer of an overlay: each run begins with a system just installed. A base box that is there
// (in HALAB_CI_HOME or HALAB_HOME) is used; else one is built inside, and kept.

import { spawnSync } from 'node:child_process';
import {
  chmodSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
} from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { withSystemLibvirt } from './host/libvirt.ts';
import { describeProcess, endApart, enter, Failed } from './host/namespace.ts';
import { offline } from './host/offline.ts';
import { copyIn, handNpmOn, keepBox, keptRoot, takeBox } from './host/root.ts';
import { rootless, withoutInit } from './host/rootless.ts';
import { clone, needed, Stopped, say, tally } from './host/steps.ts';

const distributions = ['debian13'];
const walks = { ...rootless, offline, libvirt: withSystemLibvirt };
const parts = Object.keys(walks);
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    part: { type: 'string', default: 'all' },
    'no-init': { type: 'boolean', default: false },
  },
});
const distribution = positionals[0] ?? '';
if (
  !distributions.includes(distribution) ||
  positionals.length > 1 ||
  !parts.includes(options.part) ||
  (options['no-init'] && options.part !== 'all')
) {
  console.error(
    `Usage: npm run e2e:host -- ${distributions.join(' | ')} [--part ${parts.join(' | ')}] [--no-init]`,
  );
  process.exit(2);
}
if (process.getuid?.() !== 0) {
  console.error(
    `Another root is made and entered by root alone. This is user ${process.getuid?.()}.`,
  );
  process.exit(3);
}

const project = fileURLToPath(new URL('../../', import.meta.url));
const cache = process.env.HALAB_CI_HOME || join(homedir(), '.cache', 'halab-ci');
const homes = [cache, process.env.HALAB_HOME].filter((home) => home);

/** Runs a program of this computer. @throws Failed when it fails. */
function must(...command) {
  const [program, ...args] = command;
  const { status, stdout, stderr, error } = spawnSync(program, args, { encoding: 'utf8' });
  if (status === 0) return stdout.trim();
  throw new Failed(`\`${command.join(' ')}\` failed: ${error?.message ?? stderr.trim()}`);
}

/** Where the steps are done; set once the root is entered. */
let inside = null;

// --- from nothing to nothing ---------------------------------------------------------------------------

/** Runs that were killed leave their layer; its name tells whose it was. */
function removeOldLayers() {
  for (const entry of readdirSync('/var/tmp')) {
    const pid = /^halab-host-run-(\d+)-/.exec(entry)?.[1];
    if (pid !== undefined && !existsSync(`/proc/${pid}`))
      rmSync(join('/var/tmp', entry), { recursive: true });
  }
}

/** Makes the layer (the clone, the box, how npm gets its packages) and enters the root. */
async function moveIn(work) {
  let root = '';
  await needed(`a root of ${distribution}`, async () => {
    root = await keptRoot(join(cache, 'hosts'), distribution);
    return root;
  });
  const layer = join(work, 'upper');
  mkdirSync(join(layer, 'root'), { recursive: true });
  chmodSync(join(layer, 'root'), statSync(join(root, 'root')).mode & 0o777);
  copyIn(layer, '/etc/resolv.conf');
  const npm = handNpmOn(root, layer);
  let box = '';
  let hadBox = false;
  await needed('a fresh clone of HEAD', () => {
    must('git', 'clone', '--quiet', '--depth', '1', `file://${project}`, join(layer, clone));
    box = must('bash', join(layer, clone, 'vagrant/box/build.sh'), '--print-hash');
    hadBox = takeBox(layer, box, homes);
    return `${must('git', '-C', project, 'log', '-1', '--format=%h %s')}; its box ${hadBox ? 'is there' : 'is to be built'}`;
  });
  const init = options['no-init'] ? ['sleep', 'infinity'] : ['tini', '--', 'sleep', 'infinity'];
  const log = join(cache, `hosts-${distribution}${options['no-init'] ? '-no-init' : ''}.log`);
  rmSync(log, { force: true });
  inside = {
    ...(await enter({ root, work, init })),
    keepBox() {
      if (!hadBox) keepBox(layer, box, cache);
    },
    log,
    environment: {
      HOME: '/root',
      USER: 'root',
      SHELL: '/bin/bash',
      PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
      LANG: 'C.UTF-8',
      ...npm,
    },
  };
  say(`entered by pivot_root; all that is said inside: ${log}`);
}

async function moveOut(work) {
  await endApart();
  // The kernel takes a moment to end what a process 1 leaves.
  for (let waited = 0; waited < 50 && inside?.all().length > 0; waited += 1) await sleep(100);
  const left = inside?.all() ?? [];
  if (left.length > 0) tally.failed.push(`left running: ${left.map(describeProcess).join('; ')}`);
  const mounted = readFileSync('/proc/self/mountinfo', 'utf8').includes(work);
  if (mounted) tally.failed.push(`left mounted: something below ${work}`);
  else rmSync(work, { recursive: true, force: true });
}

mkdirSync(cache, { recursive: true });
removeOldLayers();
const work = mkdtempSync(`/var/tmp/halab-host-run-${process.pid}-`);
for (const [signal, code] of Object.entries({ SIGINT: 130, SIGTERM: 143, SIGHUP: 129 })) {
  process.on(signal, () => {
    say(`${signal}: everything inside is ended`);
    void moveOut(work).finally(() => process.exit(code));
  });
}
try {
  await moveIn(work);
  await (options['no-init'] ? withoutInit : walks[options.part])(inside);
} catch (error) {
  if (error instanceof Failed) tally.failed.push(error.message);
  else if (!(error instanceof Stopped)) throw error;
} finally {
  await moveOut(work);
}
console.log(`${tally.passed.length} passed, ${tally.failed.length} failed`);
for (const failure of tally.failed) console.log(`  ${failure}`);
process.exitCode = tally.failed.length === 0 ? 0 : 1;
