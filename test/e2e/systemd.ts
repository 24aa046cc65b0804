// Tests the classroom's systemd unit in one emulated Debian 13 VM with cgroup v2, swap and no
// network: the seats' limits, a crash of the hub, a reboot, a backup and restore, and a reload. The
// seats have in-memory labs. The test needs a Node.js from nodejs.org or NodeSource, which it copies
// to the VM.
//
//   npm run build && halab box build && node test/e2e/systemd.ts

import assert from 'node:assert/strict';
import { spawn } from 'node:child_process';
import { once } from 'node:events';
import { cpSync, mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { build, type Plugin } from 'rolldown';
import { $ } from 'zx';
import { stubAliases } from '../../scripts/stubs/aliases.ts';
import { getCurrentBox } from '../../src/lab/box/box.ts';
import { getSocket } from '../../src/lab/engine/files.ts';
import { createAgentShell } from '../../src/lab/engine/guest-agent.ts';
import { buildQemuCommand, machineAliases } from '../../src/lab/qemu/command.ts';
import { createStubLab } from '../../src/lab/state/lab.ts';
import { packageRoot, vagrantDir } from '../../src/util/paths.ts';
import { waitFor } from '../../src/util/wait.ts';
import { log } from './log.ts';

const INSTALL_DIR = '/opt/halab';
const TIMEOUT_MS = 900_000;
const box = getCurrentBox();
const dir = mkdtempSync('/var/tmp/halab-systemd-');
const lab = { ...createStubLab('systemd'), dir, runDir: dir };
const shell = createAgentShell(lab);
process.on('exit', () => rmSync(dir, { recursive: true }));
for (const signal of ['SIGINT', 'SIGTERM']) process.on(signal, () => process.exit(130));

const replacements = join(packageRoot, 'test/e2e/systemd/without-vms.ts');
const withoutVms: Plugin = {
  name: 'without-vms',
  resolveId: (source, importer) =>
    /\/(build-course-images|capacity|classroom-seat)\.ts$/.test(source) && importer !== replacements
      ? replacements
      : null,
  transform: (code, id) =>
    id.startsWith(packageRoot)
      ? code.replaceAll('import.meta.url', `'file://${id.replace(packageRoot, INSTALL_DIR)}'`)
      : null,
};

/** Packs Node.js, halab and the tests into payload.tar, which the VM gets as its second disk. */
async function packPayload(): Promise<void> {
  const target = join(dir, INSTALL_DIR);
  const parts = 'package.json deploy dist/classroom lessons src vagrant test/fixtures/cluster';
  for (const part of parts.split(' '))
    cpSync(join(packageRoot, part), join(target, part), { recursive: true });
  cpSync(process.execPath, join(target, 'node'));
  await build({
    cwd: packageRoot,
    input: ['src/main.ts', 'test/e2e/seat-limits.ts', 'test/e2e/systemd/stages.ts'],
    platform: 'node',
    checks: { pluginTimings: false },
    plugins: [withoutVms],
    resolve: { alias: stubAliases },
    output: { dir: join(target, 'dist') },
  });
  await $({ cwd: dir })`tar --create --file payload.tar --mode=a+rX .${INSTALL_DIR}`;
}

function startVm() {
  const cmdline = readFileSync(join(vagrantDir, 'box', 'cmdline'), 'utf8').trim();
  const [program = '', ...args] = buildQemuCommand({
    name: 'halab-systemd-test',
    arch: box.arch,
    accelerator: 'tcg',
    machineType: machineAliases[box.arch],
    hasSandbox: true,
    cpus: 1,
    memoryMiB: 2048,
    kernel: join(dir, 'vmlinuz'),
    initrd: join(dir, 'initrd.img'),
    cmdline: cmdline.replace('cgroup_disable=memory', ''),
    consoleLog: join(dir, 'console.log'),
    agentSocket: getSocket(lab, 'server', 'agent'),
    disks: [
      { file: join(dir, 'box.img'), format: 'qcow2', backingFiles: [] },
      { file: join(dir, 'payload.tar'), format: 'raw', backingFiles: [] },
    ],
    nics: [],
  });
  return spawn(program, args, { stdio: 'inherit' });
}

async function run(script: string): Promise<void> {
  log(script);
  const result = await shell.runAsRoot('server', `export HOME=/root; exec 2>&1; ${script}`, {
    timeoutMs: TIMEOUT_MS,
  });
  process.stdout.write(result.stdout);
  assert.equal(result.exitCode, 0, result.stderr);
}

async function waitForBoot(): Promise<void> {
  const script = 'test ! -e /run/rebooting && systemctl is-active multi-user.target';
  const hasBooted = async () => (await shell.runAsRoot('server', script)).exitCode === 0 || null;
  assert.ok(await waitFor(hasBooted, { timeoutMs: TIMEOUT_MS, intervalMs: 3000 }));
}

await $`tar --extract --file ${box.file} --directory ${dir}`;
await packPayload();
const vm = startVm();
const vmExited = once(vm, 'exit');
process.on('exit', () => vm.kill());
try {
  await waitForBoot();
  await run(`tar -xf /dev/vdb -C / && ln -s ${INSTALL_DIR}/node /usr/local/bin`);
  await run('fallocate -l 1G /swap && chmod 600 /swap && mkswap -q /swap && swapon /swap');
  const testLimits = `node ${INSTALL_DIR}/dist/seat-limits.js`;
  await run(testLimits);
  // Without /run/systemd, halab creates the cgroups itself, as on a host with another init system.
  await run(`unshare --mount sh -c 'mount -t tmpfs tmpfs /run/systemd && ${testLimits}'`);
  await run(`node ${INSTALL_DIR}/dist/stages.js before-reboot`);
  await run(
    'touch /run/rebooting && systemd-run --on-active=3 --timer-property=AccuracySec=1 reboot',
  );
  await waitForBoot();
  await run(`node ${INSTALL_DIR}/dist/stages.js after-reboot`);
  log('all checks passed');
} catch (error) {
  console.error(error);
  process.exitCode = 1;
  await run(`journalctl -n 60 -T qemu-ga
    find /root /var/lib -name hub.log -o -name seat.log | xargs -r tail`);
} finally {
  vm.kill();
  await vmExited;
}
