import { firmwarePaths, qemuArch } from '../../providers/qemu/hardware.ts';
import type { Finding } from '../findings.ts';
import { createInstallFix } from '../remedies.ts';
import {
  evaluateExecutable,
  getGuestArch,
  MIN_QEMU_VERSION,
  qemuVersionPattern,
  type RequirementCheck,
} from '../requirement.ts';

// Requirements of the "qemu" provider: QEMU for the VMs' architecture, and its Vagrant plugin.

export const checkQemuForArch: RequirementCheck = async (host) => {
  const arch = getGuestArch(host);
  return evaluateExecutable({
    id: 'qemu',
    title: arch === 'amd64' ? 'QEMU' : 'QEMU for ARM',
    version: qemuVersionPattern,
    minVersion: MIN_QEMU_VERSION,
    result: await host.run([`qemu-system-${qemuArch[arch]}`, '--version']),
    install: createInstallFix([arch === 'amd64' ? 'qemu' : 'qemu-arm'], host.os),
    upgrade: {
      explanation: `Upgrade QEMU to ${MIN_QEMU_VERSION} or newer.`,
      packages: [],
      commands: [],
    },
  });
};

/**
 * Checks for the UEFI firmware that ARM VMs boot from. Linux distributions package it separately
 * from QEMU.
 */
export const checkFirmware: RequirementCheck = async (host) => {
  if (getGuestArch(host) === 'amd64' || host.facts.platform !== 'linux') return null;
  const [firmwareFile = ''] = (await host.run(['ls', ...firmwarePaths])).stdout.split('\n');
  const base = { id: 'firmware', title: 'Firmware', needed: 'UEFI firmware for ARM' };
  return firmwareFile === ''
    ? {
        ...base,
        status: 'missing',
        found: 'UEFI firmware for ARM is not installed',
        fix: createInstallFix(['uefi-arm'], host.os),
      }
    : { ...base, status: 'ok', found: firmwareFile, fix: null };
};

/**
 * Checks that the vagrant-qemu plugin is installed in version 0.4.1 or newer. Older versions always
 * wait for a VM to shut down, and halab needs to skip that wait. The plugin is pure Ruby, so
 * installing it needs no compiler.
 */
export const checkQemuPlugin: RequirementCheck = async ({ run }) => {
  const result = await run(['vagrant', 'plugin', 'list'], { cwd: '/' });
  const title = 'the vagrant-qemu plugin';
  const fix = {
    explanation: "Install Vagrant's plugin for QEMU.",
    packages: [],
    commands: ['vagrant plugin install vagrant-qemu'],
  };
  const version = /^vagrant-qemu \(([^,)]+)/m;
  const base = { id: 'vagrant-qemu', title: "Vagrant's QEMU plugin" };
  if (!version.test(result.stdout))
    return {
      ...base,
      status: 'missing',
      found: 'vagrant-qemu is not installed',
      needed: title,
      fix,
    };
  return evaluateExecutable({ ...base, result, version, minVersion: '0.4.1', install: fix });
};

/** The length of the plugin's longest socket path below VAGRANT_HOME (driver.rb in 0.4.1). */
const SOCKET_SUFFIX_BYTES = '/tmp/vagrant-qemu/vq_01234567890/qemu_socket_serial'.length;

/**
 * Checks that the paths in HALAB_HOME and VAGRANT_HOME are suitable for the vagrant-qemu plugin.
 * Returns null if both paths are suitable. Neither path may contain a comma, because the plugin
 * passes paths to QEMU without escaping them. VAGRANT_HOME must also be short, because the plugin
 * creates sockets inside that directory. A socket path is limited to 107 bytes (103 on macOS).
 */
export const checkQemuPluginPaths: RequirementCheck = ({
  options: { dataDir, vagrantHome = '' },
  facts,
}) => {
  const maxBytes = (facts.platform === 'linux' ? 107 : 103) - SOCKET_SUFFIX_BYTES;
  const createFinding = (envVariable: string, found: string, needed: string): Finding => ({
    id: 'qemu-paths',
    title: 'Directories for QEMU',
    status: 'missing',
    found,
    needed,
    fix: { explanation: `Set ${envVariable} to another directory.`, packages: [], commands: [] },
  });
  if (dataDir.includes(','))
    return createFinding(
      'HALAB_HOME',
      `${dataDir} contains a comma`,
      'the path in HALAB_HOME must not contain a comma',
    );
  if (vagrantHome.includes(','))
    return createFinding(
      'VAGRANT_HOME',
      `${vagrantHome} contains a comma`,
      'the path in VAGRANT_HOME must not contain a comma',
    );
  const bytes = Buffer.byteLength(vagrantHome);
  return bytes <= maxBytes
    ? null
    : createFinding(
        'VAGRANT_HOME',
        `the path ${vagrantHome} is too long (${bytes} bytes)`,
        `the path in VAGRANT_HOME must be at most ${maxBytes} bytes long`,
      );
};
