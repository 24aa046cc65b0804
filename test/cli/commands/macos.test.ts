import { existsSync, mkdirSync, rmSync, symlinkSync } from 'node:fs';
import { type AddressInfo, createServer, type Server } from 'node:net';
import { delimiter, join } from 'node:path';
import { afterEach, beforeEach, expect, test, vi } from 'vitest';
import { createLabActions } from '../../../src/app/actions/create-lab-actions.ts';
import { openCourseState } from '../../../src/app/session/course-state.ts';
import { getBootDirSegments, getCurrentBox } from '../../../src/lab/box/box.ts';
import { createSshShell } from '../../../src/lab/ssh/ssh.ts';
import { getLabDir, readLab } from '../../../src/lab/state/lab.ts';
import { runLocally } from '../../../src/util/local-runner.ts';
import { writeFakeExecutable } from '../../support/fake-executable.ts';
import { shareCourseCache } from '../../support/global-setup.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

// Tests the portable parts of halab on a host that claims to be macOS and has only the executables
// of a Mac. Fake Vagrant and ssh executables simulate the VMs.

const macExecutables = ['openssl', 'perl', 'ps', 'sh', 'ssh-keygen', 'tar'];

let halab: IsolatedHalab;
let sshd: Server;
beforeEach(async () => {
  halab = createIsolatedHalab();
  vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  vi.spyOn(process, 'arch', 'get').mockReturnValue('x64');
  const home = join(halab.home, 'Library', 'Application Support', 'halab');
  vi.stubEnv('HALAB_HOME', home);
  shareCourseCache(home);
  const linuxPath = (process.env.PATH ?? '').split(delimiter).slice(1);
  for (const name of macExecutables) {
    const dir = linuxPath.find((candidate) => existsSync(join(candidate, name)));
    if (dir !== undefined) symlinkSync(join(dir, name), join(halab.binDir, name));
  }
  vi.stubEnv('PATH', halab.binDir);
  const vagrantHome = join(halab.home, '.vagrant.d');
  vi.stubEnv('VAGRANT_HOME', vagrantHome);
  mkdirSync(join(vagrantHome, ...getBootDirSegments(getCurrentBox('virtualbox').name)), {
    recursive: true,
  });
  sshd = createServer((socket) => socket.end('SSH-2.0-test\r\n'));
  await new Promise<void>((resolve) => sshd.listen(0, '127.0.0.1', resolve));
  const { port } = sshd.address() as AddressInfo;
  // Use sh, because bash warns about every locale that the Linux host lacks.
  const writeFake = (name: string, body: string): void =>
    writeFakeExecutable(
      halab.binDir,
      name,
      `PATH=/usr/bin:/bin\npower=${getPowerFile()}\n${body}`,
      'sh',
    );
  writeFake('VBoxManage', 'echo 7.1.14r170994');
  writeFake(
    'ssh',
    `case "$*" in
  -V) echo OpenSSH_9.9p2 >&2 ;;
  *'-l root'*) if grep -q poweroff; then echo poweroff > "$power"; fi ;;
esac`,
  );
  writeFake(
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

/**
 * Returns the path of the file with the simulated power state. It is missing if there are no VMs.
 */
const getPowerFile = (): string => join(halab.binDir, 'power');

test('starts, reports, shuts down and completely deletes a VirtualBox lab', async () => {
  const expectSuccess = async (args: string, expected: string): Promise<void> => {
    const { code, output } = await halab.run('--yes', ...args.split(' '));
    expect(output, args).toContain(expected);
    expect(code, args).toBe(0);
  };
  await expectSuccess('up', 'All 3 machines are up');
  const { runDir } = readLab('default');
  await expectSuccess('status', 'Provider: virtualbox');
  expect(existsSync(runDir)).toBe(true);
  await expectSuccess('down', 'The VMs are shut down.');
  await expectSuccess('status', 'node2 node 192.168.56.12 off');
  await expectSuccess('destroy', 'Deleted default.');
  expect([getPowerFile(), runDir, getLabDir('default')].filter(existsSync)).toEqual([]);
});

test('still reaches the VMs after /tmp was cleaned, as macOS does after three days', async () => {
  await halab.run('--yes', 'up');
  const lab = readLab('default');
  rmSync(lab.runDir, { recursive: true });
  // ssh exits with 255 if it cannot create its socket (ssh(1), ControlPath).
  await createSshShell(lab, runLocally).runAsRoot('node1', 'true');
  expect(existsSync(lab.runDir)).toBe(true);
  await halab.run('--yes', 'destroy');
});

test('explains how to get missing requirements, and refuses to build a box', async () => {
  rmSync(join(halab.home, '.vagrant.d'), { recursive: true });
  rmSync(join(halab.binDir, 'VBoxManage'));
  const { code, output } = await halab.run('doctor');
  expect(code).toBe(3);
  expect(output).toContain('brew install --cask virtualbox');
  expect(output).toContain('halab up --provider virtualbox --box FILE');
  const built = await halab.run('box', 'build', '--provider', 'virtualbox');
  expect(built).toEqual({
    code: 3,
    output: expect.stringContaining('Boxes can only be built on Linux.'),
  });
});

test.each([
  ['x64', 'virtualbox'],
  ['arm64', 'vagrant-qemu'],
] as const)(
  'checks the requirements of the default provider on a Mac with %s',
  async (arch, requirement) => {
    vi.spyOn(process, 'arch', 'get').mockReturnValue(arch);
    const { findings } = await createLabActions(
      'default',
      await openCourseState('default'),
    ).diagnoseHost('pacemaker');
    expect(findings.map(({ id }) => id)).toContain(requirement);
  },
);
