// `npm run e2e:disks -- virtualbox | vmware`: two machines from the disks of that hypervisor's box, in QEMU on hardware as
// the hypervisor gives it, play the first two lessons as `halab smoke --by hints` does. Neither hypervisor is needed, and
// nothing is said of them: what is tried is the disk, its drivers, the names of its cards, and the set-up.

import { spawn } from 'node:child_process';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { $, glob } from 'zx';

/** As in vagrant/disk/box.ovf and box.vmx. */
const hardware = {
  virtualbox: { controller: 'ich9-ahci', disk: (at) => `ide-hd,bus=disks.${at}`, card: 'e1000' },
  vmware: { controller: 'pvscsi', disk: (at) => `scsi-hd,scsi-id=${at}`, card: 'e1000e' },
};
const [kind = '', ...rest] = process.argv.slice(2);
if (!Object.hasOwn(hardware, kind) || rest.length > 0) {
  console.error(`Usage: npm run e2e:disks -- ${Object.keys(hardware).join(' | ')}`);
  process.exit(2);
}

const own = (path) => fileURLToPath(new URL(`../../${path}`, import.meta.url));
const built = await $({
  stdio: ['ignore', 'pipe', 'inherit'],
})`${process.execPath} ${own('dist/main.js')} box build --for ${kind} --json`;
const folder = mkdtempSync('/var/tmp/halab-disks-');
const inFolder = $({ cwd: folder });
// The lab is this run's alone; the box is that of the user's halab.
process.env.HALAB_HOME = join(folder, 'home');

const { makeKey } = await import('../../src/lab/bring-up/key.ts');
const { untilGreeted } = await import('../../src/lab/greeting.ts');
const { getLabFiles, newRecord, writeLab } = await import('../../src/lab/lab.ts');
const { freePorts } = await import('../../src/lab/ports.ts');
const { vagrantCapabilities } = await import('../../src/lab/providers/vagrant/provider.ts');
const { writeSshConfig } = await import('../../src/lab/ssh.ts');
const { realTools, sessionOf } = await import('../../src/app/session/session.ts');
const { playLessons } = await import('../../src/app/smoke/play.ts');
const { reporters } = await import('../../src/app/smoke/reporters.ts');
const { runLocally } = await import('../../src/util/local-runner.ts');
const { removeRunFolder } = await import('../../src/util/own-folder.ts');
const { waitFor } = await import('../../src/util/wait.ts');

const lab = writeLab(newRecord('disks', { provider: kind, machineCount: 2 }));
const running = [];

/** Turns a machine on. What it writes is not kept; the cable's ends are two sockets in the folder. */
function turnOn({ name }, at, port) {
  const { controller, disk, card } = hardware[kind];
  const other = lab.machines[1 - at].name;
  const words = `-machine pc,accel=tcg -m ${lab.record.memory} -display none -vga std -nodefaults
    -device ${controller},id=disks,addr=0xd
    -drive file=box.vmdk,if=none,id=d0,snapshot=on -device ${disk(0)},drive=d0
    -drive file=data.vmdk,if=none,id=d1,snapshot=on -device ${disk(1)},drive=d1
    -netdev user,id=m0,restrict=on,hostfwd=tcp:127.0.0.1:${port}-:22 -device ${card},netdev=m0,addr=0x3
    -netdev dgram,id=c0,local.type=unix,local.path=${name},remote.type=unix,remote.path=${other}
    -device ${card},netdev=c0,addr=0x8,mac=52:54:00:68:01:0${at}`;
  running.push(
    spawn('setpriv', ['--pdeathsig', 'KILL', 'qemu-system-x86_64', ...words.split(/\s+/)], {
      cwd: folder,
      env: { ...process.env, TMPDIR: folder },
      stdio: ['ignore', 'inherit', 'inherit'],
    }),
  );
}

/** What Vagrant does to a new machine: it comes in by its well-known key, and runs the script that sets it up. */
async function setUp({ name, ip }, port) {
  const from = performance.now();
  // Until QEMU listens, the connection is refused at once.
  const greets = async () =>
    (await untilGreeted({ host: '127.0.0.1', port }, 600_000)) === null || null;
  if ((await waitFor(greets, { timeoutMs: 30_000, intervalMs: 500 })) === null)
    throw new Error(`${name} does not come up.`);
  console.log(`# ${name}: sshd greets after ${Math.round((performance.now() - from) / 1000)} s`);
  const key = readFileSync(`${getLabFiles.key(lab)}.pub`, 'utf8').trim();
  const options = ['BatchMode=yes', 'UserKnownHostsFile=known', 'StrictHostKeyChecking=accept-new'];
  await inFolder({
    input: readFileSync(own('vagrant/provision/machine.sh')),
    quiet: true,
  })`ssh -F none -i key -p ${port} ${options.map((one) => `-o${one}`)} vagrant@127.0.0.1 ${`sudo env HALAB_NAME=${name} HALAB_ADDRESS=${ip}/24 HALAB_KEY='${key}' bash -s`}`;
}

async function bringUp() {
  await inFolder`tar -xf ${JSON.parse(built.stdout).file}`;
  const [wellKnown] = await glob([
    '/usr/share/rubygems-integration/all/gems/vagrant-*/keys/vagrant',
    '/opt/vagrant/embedded/gems/gems/vagrant-*/keys/vagrant',
  ]);
  if (wellKnown === undefined) throw new Error("Vagrant's key is not here. Type: halab doctor");
  await inFolder`install -m 0600 ${wellKnown} key`;
  await makeKey(lab, { run: runLocally });
  const ports = await freePorts(lab.machines.length);
  for (const [at, machine] of lab.machines.entries()) turnOn(machine, at, ports[at]);
  await Promise.all(lab.machines.map((machine, at) => setUp(machine, ports[at])));
  const addresses = lab.machines.map(({ name }, at) => [
    name,
    { host: '127.0.0.1', port: ports[at] },
  ]);
  writeSshConfig(lab, Object.fromEntries(addresses));
}

async function play() {
  // Without undo steps and drills no power is switched, and nothing is saved.
  const provider = { ...vagrantCapabilities, checkpoints: async () => [] };
  const session = await sessionOf(lab, () => {}, { ...realTools, providerOf: () => provider });
  const reporter = reporters.tap();
  const results = await playLessons(session, session.course.lessons.slice(0, 2), {
    by: 'hints',
    flavour: 'crmsh',
    emit: () => {},
    keepStarts: false,
    rebuild: async () => session,
    onResult: (result) => void process.stdout.write(reporter.result(result)),
    onFailure: async () => {},
  });
  process.stdout.write(reporter.end(results));
  return results.every(({ passed }) => passed);
}

// With the machines go the connections that are kept open to them.
process.on('exit', () => {
  for (const qemu of running) qemu.kill('SIGKILL');
  removeRunFolder(lab.runFolder);
  rmSync(folder, { recursive: true });
});
for (const signal of ['SIGINT', 'SIGTERM', 'SIGHUP']) process.on(signal, () => process.exit(130));
await bringUp();
process.exit((await play()) ? 0 : 1);
