// Tests halab on the userland of another distribution, from a fresh clone to `destroy`, and checks
// that nothing is left behind. Needs root, mmdebstrap and overlayfs.
//
//   node test/e2e/host.ts debian12 | debian13 | sid [--part PART]
//   node test/e2e/host.ts minimal
//
// PART is one of:
//   doctor    only the host setup
//   quick     the VMs and the first lesson
//   lessons   the first three lessons, with drills and a reset
//   drbd      the DRBD lesson, a reset and a host crash
//   all       `lessons` and `drbd` (default)
//   offline   the first three lessons for a new user who has no network and a box file
//   self-test the host setup and `halab doctor --self-test`
//
// `minimal` is an ordinary user on a Debian 13 with only Node.js, QEMU, Vagrant and ssh. It always
// builds the box in the builder VM, from HALAB_DEBIAN_MIRROR if that is set.
//
// The root file system is cached in HALAB_CI_HOME (~/.cache/halab-ci) and is the lower layer of an
// overlay, so every run starts from a fresh installation. A base box in HALAB_CI_HOME or HALAB_HOME
// is reused. Otherwise one is built and cached.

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
import { rootScenarios } from './host/as-root.ts';
import { runOnMinimalHost } from './host/minimal.ts';
import { describeProcess, enterRoot, killNamespaces, TestFailure } from './host/namespace.ts';
import { runOffline } from './host/offline.ts';
import { cacheBox, copyCachedBox, copyHostFile, copyNpmSettings, ensureRoot } from './host/root.ts';
import { cloneDir, results, runRequiredStep, type Sandbox, ScenarioAborted } from './host/steps.ts';

import { log } from './log.ts';

const distributions = ['debian12', 'debian13', 'sid', 'minimal'];
const scenarios: Record<string, (sandbox: Sandbox) => Promise<unknown>> = {
  ...rootScenarios,
  offline: runOffline,
};
const parts = Object.keys(scenarios);
const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: {
    part: { type: 'string', default: 'all' },
  },
});
const distribution = positionals[0] ?? '';
const isMinimal = distribution === 'minimal';
const scenario = isMinimal ? runOnMinimalHost : scenarios[options.part];
if (
  !distributions.includes(distribution) ||
  positionals.length > 1 ||
  scenario === undefined ||
  (isMinimal && options.part !== 'all')
) {
  console.error(
    `Usage: node test/e2e/host.ts ${distributions.join(' | ')} [--part ${parts.join(' | ')}]`,
  );
  process.exit(2);
}
if (process.getuid?.() !== 0) {
  console.error(
    `This test needs root to create and enter a root file system, but runs as user ${process.getuid?.()}.`,
  );
  process.exit(3);
}

const project = fileURLToPath(new URL('../../', import.meta.url));
const cache = process.env.HALAB_CI_HOME || join(homedir(), '.cache', 'halab-ci');
const homes = [cache, process.env.HALAB_HOME].flatMap((home) => home || []);

/** Runs a command on the host and returns its trimmed output. Throws TestFailure if it fails. */
function runOnHost(executable: string, ...args: string[]): string {
  const { status, stdout, stderr, error } = spawnSync(executable, args, { encoding: 'utf8' });
  if (status === 0) return stdout.trim();
  throw new TestFailure(
    `\`${executable} ${args.join(' ')}\` failed: ${error?.message ?? stderr.trim()}`,
  );
}

/** Where the scenario runs. Null until the root file system has been entered. */
let sandbox: Sandbox | null = null;

/** Removes the overlays of runs that were killed. The directory name contains the run's PID. */
function removeOldLayers() {
  for (const entry of readdirSync('/var/tmp')) {
    const pid = /^halab-host-run-(\d+)-/.exec(entry)?.[1];
    if (pid !== undefined && !existsSync(`/proc/${pid}`))
      rmSync(join('/var/tmp', entry), { recursive: true });
  }
}

/**
 * Puts the clone, the box and the npm settings into the overlay, and enters the root file system.
 */
async function createSandbox(workDir: string) {
  let root = '';
  await runRequiredStep(`root file system of ${distribution}`, async () => {
    root = await ensureRoot(join(cache, 'hosts'), distribution);
    return root;
  });
  const layer = join(workDir, 'upper');
  mkdirSync(join(layer, 'root'), { recursive: true });
  chmodSync(join(layer, 'root'), statSync(join(root, 'root')).mode & 0o777);
  copyHostFile(layer, '/etc/resolv.conf');
  const npm = copyNpmSettings(root, layer);
  let box = '';
  let hadBox = false;
  await runRequiredStep('a fresh clone of HEAD', () => {
    runOnHost(
      'git',
      'clone',
      '--quiet',
      '--depth',
      '1',
      `file://${project}`,
      join(layer, cloneDir),
    );
    box = runOnHost('bash', join(layer, cloneDir, 'vagrant/box/build.sh'), '--print-hash');
    hadBox = !isMinimal && copyCachedBox(layer, box, homes);
    return `${runOnHost('git', '-C', project, 'log', '-1', '--format=%h %s')}; the box ${hadBox ? 'is cached' : 'must be built'}`;
  });
  const init = isMinimal ? ['sleep', 'infinity'] : ['tini', '--', 'sleep', 'infinity'];
  const logFile = join(cache, `hosts-${distribution}.log`);
  rmSync(logFile, { force: true });
  sandbox = {
    ...(await enterRoot(root, workDir, init)),
    cacheBox() {
      if (!hadBox) cacheBox(layer, box, cache);
    },
    logFile,
    environment: {
      HOME: '/root',
      USER: 'root',
      SHELL: '/bin/bash',
      PATH: '/usr/local/sbin:/usr/local/bin:/usr/sbin:/usr/bin:/sbin:/bin',
      LANG: 'C.UTF-8',
      HALAB_DEBIAN_MIRROR: process.env.HALAB_DEBIAN_MIRROR,
      ...npm,
    },
  };
  log(`entered the root file system; command output goes to ${logFile}`);
  return sandbox;
}

async function removeSandbox(workDir: string) {
  await killNamespaces();
  // The kernel needs a moment to kill the remaining processes after PID 1 has exited.
  for (let waited = 0; waited < 50 && sandbox?.listAll().length; waited += 1) await sleep(100);
  const left = sandbox?.listAll() ?? [];
  if (left.length > 0) results.failed.push(`left running: ${left.map(describeProcess).join('; ')}`);
  const mounted = readFileSync('/proc/self/mountinfo', 'utf8').includes(workDir);
  if (mounted) results.failed.push(`left mounted: something below ${workDir}`);
  else rmSync(workDir, { recursive: true, force: true });
}

mkdirSync(cache, { recursive: true });
removeOldLayers();
const workDir = mkdtempSync(`/var/tmp/halab-host-run-${process.pid}-`);
for (const [signal, code] of Object.entries({ SIGINT: 130, SIGTERM: 143, SIGHUP: 129 })) {
  process.on(signal, () => {
    log(`${signal}: killing all processes in the namespace`);
    void removeSandbox(workDir).finally(() => process.exit(code));
  });
}
try {
  await scenario(await createSandbox(workDir));
} catch (error) {
  if (error instanceof TestFailure) results.failed.push(error.message);
  else if (!(error instanceof ScenarioAborted)) throw error;
} finally {
  await removeSandbox(workDir);
}
console.log(`${results.passed.length} passed, ${results.failed.length} failed`);
for (const failure of results.failed) console.log(`  ${failure}`);
process.exitCode = results.failed.length === 0 ? 0 : 1;
