import { existsSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { openStudy } from '../../../src/app/session/study.ts';
import { actionsOn } from '../../../src/cli/commands/lab-actions.ts';
import { bootFiles, wantedBox } from '../../../src/lab/box.ts';
import { getLabDir, readLab } from '../../../src/lab/lab.ts';
import { sshShell } from '../../../src/lab/ssh.ts';
import { runLocally } from '../../../src/util/local-runner.ts';
import { putProgram } from '../../support/fake-executable.ts';
import { shareCourses } from '../../support/global-setup.ts';
import { type OwnHalab, ownHalab } from './halab.ts';

// What of halab is for every system, on one that says that it is macOS and has only programs that a Mac has. Vagrant and ssh
// answer as if there were machines.

const fromMac = ['openssl', 'perl', 'ps', 'sh', 'ssh-keygen', 'tar'];

let halab: OwnHalab;
let sshd: Server;
beforeEach(async () => {
  halab = ownHalab();
  vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  vi.spyOn(process, 'arch', 'get').mockReturnValue('x64');
  const home = join(halab.home, 'Library', 'Application Support', 'halab');
  vi.stubEnv('HALAB_HOME', home);
  shareCourses(home);
  const ofLinux = (process.env.PATH ?? '').split(delimiter).slice(1);
  for (const name of fromMac) {
    const folder = ofLinux.find((one) => existsSync(join(one, name)));
    if (folder !== undefined) symlinkSync(join(folder, name), join(halab.programs, name));
  }
  vi.stubEnv('PATH', halab.programs);
  const vagrantHome = join(halab.home, '.vagrant.d');
  vi.stubEnv('VAGRANT_HOME', vagrantHome);
  mkdirSync(join(vagrantHome, ...bootFiles(wantedBox('virtualbox').name)), { recursive: true });
  sshd = createServer((socket) => socket.end('SSH-2.0-test\r\n'));
  await new Promise<void>((resolve) => sshd.listen(0, '127.0.0.1', resolve));
  const { port } = sshd.address() as AddressInfo;
  // Not bash: it complains of each locale that Linux lacks.
  const put = (name: string, body: string): void =>
    putProgram(halab.programs, name, `PATH=/usr/bin:/bin\npower=${power()}\n${body}`, 'sh');
  put('VBoxManage', 'echo 7.1.14r170994');
  put(
    'ssh',
    `case "$*" in
  -V) echo OpenSSH_9.9p2 >&2 ;;
  *'-l root'*) if grep -q poweroff; then echo poweroff > "$power"; fi ;;
esac`,
  );
  put(
    'vagrant',
    `case "$1" in
  --version) echo Vagrant 2.4.9 ;;
  up) mkdir -p "$VAGRANT_DOTFILE_PATH"; echo running > "$power" ;;
  destroy) rm "$power" ;;
  status) for machine in node1 node2 storage; do
    echo "1,$machine,state,$(cat "$power" 2> /dev/null || echo not_created)"
  done ;;
  ssh-config) printf '  HostName 127.0.0.1\\n  Port ${port}\\n' ;;
  *) echo "no $1 in this test" >&2; exit 1 ;;
esac`,
  );
});
afterEach(async () => {
  vi.restoreAllMocks();
  await new Promise((resolve) => sshd.close(resolve));
  halab.remove();
});

/** What the hypervisor says of the machines; not there: it has none. */
const power = (): string => join(halab.programs, 'power');

test('a lab comes up in VirtualBox, is told of, shut down and removed with all that it had', async () => {
  const does = async (words: string, expected: string): Promise<void> => {
    const { code, said } = await halab.run('--yes', ...words.split(' '));
    expect(said, words).toContain(expected);
    expect(code, words).toBe(0);
  };
  await does('up', 'All 3 machines are up');
  const { runFolder } = readLab('default');
  await does('status', 'Provider: virtualbox');
  expect(existsSync(runFolder)).toBe(true);
  await does('down', 'The machines are off.');
  await does('status', 'node2 node 192.168.56.12 off');
  await does('destroy', 'Removed: default.');
  expect([power(), runFolder, getLabDir('default')].filter(existsSync)).toEqual([]);
});

test('machines are still reached when /tmp was cleared, as macOS does after three days', async () => {
  await halab.run('--yes', 'up');
  const lab = readLab('default');
  rmSync(lab.runFolder, { recursive: true });
  // ssh ends with 255 when it cannot make its socket (ssh(1), ControlPath).
  await sshShell(lab, runLocally).runAsRoot('node1', 'true');
  expect(existsSync(lab.runFolder)).toBe(true);
  await halab.run('--yes', 'destroy');
});

test('what this computer lacks is told with the way to it: no box is built here', async () => {
  rmSync(join(halab.home, '.vagrant.d'), { recursive: true });
  rmSync(join(halab.programs, 'VBoxManage'));
  const { code, said } = await halab.run('doctor');
  expect(code).toBe(3);
  expect(said).toContain('brew install --cask virtualbox');
  expect(said).toContain('halab up --provider virtualbox --box FILE');
  const built = await halab.run('box', 'build', '--for', 'virtualbox');
  expect(built).toEqual({
    code: 3,
    said: expect.stringContaining('Boxes are built on Linux alone.'),
  });
});

test.each([
  ['x64', 'virtualbox'],
  ['arm64', 'vagrant-qemu'],
] as const)('the guide asks of a Mac with %s what its own machines need', async (arch, need) => {
  vi.spyOn(process, 'arch', 'get').mockReturnValue(arch);
  const { findings } = await actionsOn('default', await openStudy('default')).doctor();
  expect(findings.map(({ id }) => id)).toContain(need);
});
