// Tests halab under real KVM, as an ordinary user on an emulated Debian 13 host with systemd. The
// test does not use this computer's /dev/kvm. It needs root, mmdebstrap, overlayfs, 7 GB of memory
// and a built box in HALAB_CI_HOME or halab's home.
//
//   node test/e2e/kvm.ts [--keep] [STAGE ...]
//   node test/e2e/kvm.ts --attach PID [STAGE ...]
//
// Without STAGE, all stages in kvm/stages.ts run. The test installs HEAD, not the working tree.
//
// With --keep, the emulated host keeps running after the stages, until you press Ctrl-C. The test
// prints the --attach option, which runs more stages on that host, and a command for logging in.
//
// The root file system is cached in HALAB_CI_HOME (~/.cache/halab-ci).

import { copyFileSync, existsSync, mkdirSync, mkdtempSync, readdirSync, rmSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { getHalabHome } from '../../src/util/paths.ts';
import { killNamespaces, TestFailure } from './host/namespace.ts';
import { results, ScenarioAborted, type ShellTarget } from './host/steps.ts';
import { connectToHost, sandboxEnvironment, startHost, vmDir } from './kvm/emulated-host.ts';
import { stages } from './kvm/stages.ts';
import { log } from './log.ts';

const { values: options, positionals } = parseArgs({
  allowPositionals: true,
  options: { keep: { type: 'boolean', default: false }, attach: { type: 'string' } },
});
const stageNames = positionals.length > 0 ? positionals : Object.keys(stages);
if (
  !stageNames.every((name) => Object.hasOwn(stages, name)) ||
  (options.attach !== undefined && (options.keep || !/^\d+$/.test(options.attach)))
) {
  console.error(
    `Usage: node test/e2e/kvm.ts [--keep | --attach PID] [${Object.keys(stages).join(' | ')}] ...`,
  );
  process.exit(2);
}
if (process.getuid?.() !== 0) {
  console.error('This test needs root to create and enter a root file system.');
  process.exit(3);
}

const cache = process.env.HALAB_CI_HOME || join(homedir(), '.cache', 'halab-ci');
const logFile = join(cache, 'kvm.log');

/** Removes the overlays of runs that were killed. The directory name contains the run's PID. */
function removeOldWorkDirs() {
  for (const entry of readdirSync('/var/tmp')) {
    const pid = /^halab-kvm-run-(\d+)-/.exec(entry)?.[1];
    if (pid !== undefined && !existsSync(`/proc/${pid}`))
      rmSync(join('/var/tmp', entry), { recursive: true });
  }
}

/** Stops the emulated host that this process started, and keeps only its console log. */
async function cleanUp() {
  await killNamespaces();
  const consoleLog = join(workDir, 'upper', vmDir, 'console.log');
  if (existsSync(consoleLog)) copyFileSync(consoleLog, join(cache, 'kvm-console.log'));
  rmSync(workDir, { recursive: true, force: true, maxRetries: 5 });
}

mkdirSync(cache, { recursive: true });
removeOldWorkDirs();
const workDir = mkdtempSync(`/var/tmp/halab-kvm-run-${process.pid}-`);
for (const [signal, code] of Object.entries({ SIGINT: 130, SIGTERM: 143, SIGHUP: 129 })) {
  process.on(signal, () => void cleanUp().finally(() => process.exit(code)));
}

let isKept = false;
try {
  log(`command output goes to ${logFile}`);
  const homes = [cache, getHalabHome()];
  const sandbox: ShellTarget =
    options.attach === undefined
      ? await startHost({ workDir, cacheDir: join(cache, 'kvm'), homes, logFile })
      : { pid: Number(options.attach), environment: sandboxEnvironment, logFile };
  isKept = options.keep;
  if (isKept) {
    log(`to run more stages: node test/e2e/kvm.ts --attach ${sandbox.pid} STAGE`);
    log(`to log in: nsenter -t ${sandbox.pid} -m -p ssh -F ${vmDir}/ssh_config student@kvm-host`);
  }
  const host = connectToHost(sandbox);
  for (const name of stageNames) await stages[name]?.(host);
} catch (error) {
  if (error instanceof TestFailure) results.failed.push(error.message);
  else if (!(error instanceof ScenarioAborted)) {
    isKept = false;
    throw error;
  }
} finally {
  if (!isKept) await cleanUp();
}
console.log(`${results.passed.length} passed, ${results.failed.length} failed`);
for (const failure of results.failed) console.log(`  ${failure}`);
process.exitCode = results.failed.length === 0 ? 0 : 1;
// The sandbox is a child process, which keeps this process alive.
if (isKept) log('the emulated host keeps running until you press Ctrl-C');
