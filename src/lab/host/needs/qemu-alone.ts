import { placesOfFirmware, qemuArch } from '../../providers/qemu/hardware.ts';
import { archOf, type Examination, leastQemu, program, qemuSays } from '../examination.ts';
import type { Finding } from '../findings.ts';
import { installFix } from '../fix-of.ts';

// What machines of the kind "qemu" need: QEMU for their processor, and Vagrant's plugin for it.

export const qemuOfArch: Examination = async (host) => {
  const arch = archOf(host);
  return program({
    id: 'qemu',
    title: arch === 'amd64' ? 'QEMU' : 'QEMU for ARM',
    version: qemuSays,
    least: leastQemu,
    result: await host.run([`qemu-system-${qemuArch[arch]}`, '--version']),
    install: installFix([arch === 'amd64' ? 'qemu' : 'qemu-arm'], host.os),
    upgrade: { explain: `Upgrade QEMU to ${leastQemu} or newer.`, packages: [], commands: [] },
  });
};

/** A machine for ARM starts by UEFI, which Linux's distributions package apart from QEMU. */
export const firmware: Examination = async (host) => {
  if (archOf(host) === 'amd64' || host.computer.platform !== 'linux') return null;
  const [found = ''] = (await host.run(['ls', ...placesOfFirmware])).stdout.split('\n');
  const rest = { id: 'firmware', title: 'Firmware', needed: 'UEFI for ARM' };
  return found === ''
    ? {
        ...rest,
        status: 'missing',
        found: 'no UEFI for ARM',
        fix: installFix(['uefi-arm'], host.os),
      }
    : { ...rest, status: 'ok', found, fix: null };
};

/** From 0.4.1 on it can be told not to wait for a shutdown. It is Ruby alone, so nothing is compiled. */
export const qemuPlugin: Examination = async ({ run }) => {
  const result = await run(['vagrant', 'plugin', 'list'], { cwd: '/' });
  const title = 'the plugin vagrant-qemu';
  const fix = {
    explain: "Install Vagrant's plugin for QEMU.",
    packages: [],
    commands: ['vagrant plugin install vagrant-qemu'],
  };
  const version = /^vagrant-qemu \(([^,)]+)/m;
  const rest = { id: 'vagrant-qemu', title: "Vagrant's QEMU plugin" };
  if (!version.test(result.stdout))
    return { ...rest, status: 'missing', found: 'no plugin vagrant-qemu', needed: title, fix };
  return program({ ...rest, result, version, least: '0.4.1', install: fix });
};

/** What the plugin adds to Vagrant's home for its longest socket, in bytes (its driver.rb of 0.4.1). */
const longestSocket = '/tmp/vagrant-qemu/vq_01234567890/qemu_socket_serial'.length;

/** The plugin hands paths to QEMU as they are, for which a comma ends them; and a socket's may have 107 bytes, on macOS 103. */
export const pluginPaths: Examination = ({ options: { dataDir, vagrantHome = '' }, computer }) => {
  const room = (computer.platform === 'linux' ? 107 : 103) - longestSocket;
  const lacks = (variable: string, found: string, needed: string): Finding => ({
    id: 'qemu-paths',
    title: 'Folders for QEMU',
    status: 'missing',
    found,
    needed: `a folder whose name ${needed}`,
    fix: { explain: `Set ${variable} to such a folder of yours.`, packages: [], commands: [] },
  });
  if (dataDir.includes(',')) return lacks('HALAB_HOME', `${dataDir} has a comma`, 'has none');
  if (vagrantHome.includes(','))
    return lacks('VAGRANT_HOME', `${vagrantHome} has a comma`, 'has none');
  const bytes = Buffer.byteLength(vagrantHome);
  return bytes <= room
    ? null
    : lacks('VAGRANT_HOME', `${vagrantHome} is ${bytes} bytes long`, `has at most ${room}`);
};
