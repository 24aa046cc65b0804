/**
 * Records the facts and command results that doctor sees on this host, for use in tests:
 *
 *     node test/lab/host/record.ts NAME [ROOT]
 *
 * With ROOT, the commands run as root inside that root file system (built with mmdebstrap, for
 * example). This records a bare distribution without uninstalling anything from the host.
 */
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { type AcceleratorResult, testAccelerator } from '../../../src/lab/host/accelerator.ts';
import { checkHost } from '../../../src/lab/host/check-host.ts';
import { type HostFacts, readHostFacts } from '../../../src/lab/host/facts.ts';
import { runLocally } from '../../../src/util/local-runner.ts';
import type { CommandResult, Runner } from '../../../src/util/run.ts';
import { getCommandKey, type RecordedResult, recordedDir } from './recording.ts';

const [name, root] = process.argv.slice(2);
if (name === undefined) throw new Error('usage: record.ts NAME [ROOT]');

const commands: Record<string, RecordedResult> = {};
/**
 * Runs a command in a mount namespace rooted at ROOT.
 */
const enter = `here=$PWD; mount --bind "$0" "$0" && cd "$0" && mount -t proc proc proc && mount --rbind /dev dev && mount --rbind /sys sys &&
  mount --rbind /tmp tmp && pivot_root . mnt && { cd "$here" 2>/dev/null || cd /; } && exec "$@"`;
const runInRoot: Runner = async (command, options) => {
  if (root === undefined) return runLocally(command, options);
  const result = await runLocally(
    ['unshare', '--mount', 'sh', '-c', enter, root, ...command],
    options,
  );
  const missing = result.exitCode === 127 && /exec: .*not found/.test(result.stderr);
  return missing
    ? { ...result, exitCode: null, stderr: `${command[0]}: command not found`, notFound: true }
    : result;
};
const record: Runner = async (command, options) => {
  const result: CommandResult = await runInRoot(command, options);
  const { exitCode, stdout, stderr, timedOut, notFound } = result;
  commands[getCommandKey(command)] = {
    exitCode,
    stdout,
    stderr,
    timedOut,
    ...(notFound ? { notFound } : {}),
  };
  return result;
};

const dataDir = mkdtempSync(join(tmpdir(), 'halab-record-'));
let facts: HostFacts | undefined;
let kvm: AcceleratorResult = {
  accelerator: 'kvm',
  status: 'unusable',
  reason: 'QEMU was not installed',
};
try {
  const readFacts = (): HostFacts => {
    const hostFacts = readHostFacts(dataDir);
    if (root === undefined) return hostFacts;
    return {
      ...hostFacts,
      osRelease: readFileSync(join(root, 'etc/os-release'), 'utf8'),
    };
  };
  await checkHost(
    record,
    { labName: 'default', arch: 'amd64', dataDir, machines: 3, needsBoxBuild: true },
    {
      readFacts: () => (facts = readFacts()),
      testAccelerator: async (options) => (kvm = await testAccelerator(options)),
    },
  );
  // Also record the commands that only run for unprivileged users or incomplete hosts.
  for (const command of [['newuidmap'], ['apt-get', '--simulate', 'install', 'apt']])
    await record(command);
} finally {
  rmSync(dataDir, { recursive: true, force: true });
}
const sorted = Object.fromEntries(Object.entries(commands).sort(([a], [b]) => a.localeCompare(b)));
// Do not publish the real boot ID.
const recording = { facts: { ...facts, bootId: 'recorded' }, kvm, commands: sorted };
writeFileSync(join(recordedDir, `${name}.json`), `${JSON.stringify(recording, null, 2)}\n`);
