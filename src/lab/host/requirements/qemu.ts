import { formatList } from '../../../util/format-list.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { getOutdatedQemuVersion } from '../packages.ts';
import { createInstallFix } from '../remedies.ts';
import {
  evaluateExecutable,
  getProviderRequirements,
  isVersionAtLeast,
  MIN_QEMU_VERSION,
  parseQemuVersion,
  qemuVersionPattern,
  type RequirementCheck,
} from '../requirement.ts';

export const checkQemu: RequirementCheck = async ({ run, os, options }) => {
  const isRootless = getProviderRequirements(options).hypervisor === 'lab-libvirt';
  // If the release's QEMU is too old, installing it would not help. `checkPlatform` explains why.
  const isPackageTooOld = isRootless && getOutdatedQemuVersion(os) !== null;
  return evaluateExecutable({
    id: 'qemu',
    title: 'QEMU',
    version: qemuVersionPattern,
    minVersion: isRootless ? MIN_QEMU_VERSION : null,
    result: await run(['qemu-system-x86_64', '--version']),
    install: isPackageTooOld
      ? { explanation: `The QEMU package of ${os.name} is too old.`, packages: [], commands: [] }
      : createInstallFix(['qemu'], os),
    upgrade: {
      explanation: isPackageTooOld
        ? `${os.name} has no QEMU package that is new enough for a rootless lab.`
        : `Upgrade QEMU to ${MIN_QEMU_VERSION} or newer, or use the libvirt provider.`,
      packages: [],
      commands: [halabCommand(options.labName, 'doctor --provider libvirt')],
    },
  });
};

export const checkQemuImg: RequirementCheck = async ({ run, os }) =>
  evaluateExecutable({
    id: 'qemu-img',
    title: 'qemu-img',
    version: /^qemu-img version (\d[\w.]*)/m,
    minVersion: null,
    result: await run(['qemu-img', '--version']),
    install: createInstallFix(['qemu-img'], os),
  });

/** The netdev backends of a rootless lab: "stream" for the cluster network and "user" for ssh. */
const requiredBackends = ['stream', 'user'] as const;

/**
 * Checks that QEMU was built with the required network backends. Returns null if QEMU is missing or
 * too old, because `checkQemu` already reports those problems.
 */
export const checkQemuNetwork: RequirementCheck = async ({ run, os, options }) => {
  const [version, help] = await Promise.all([
    run(['qemu-system-x86_64', '--version']),
    run(['qemu-system-x86_64', '-netdev', 'help']),
  ]);
  const installedVersion = parseQemuVersion(version);
  if (installedVersion === null || !isVersionAtLeast(installedVersion, MIN_QEMU_VERSION))
    return null;
  const backends = help.stdout.split(/\s+/);
  const missingBackends = requiredBackends.filter((backend) => !backends.includes(backend));
  const base = {
    id: 'qemu-network',
    title: 'QEMU network backends',
    needed: `the network backends ${formatList(requiredBackends)}`,
  };
  if (missingBackends.length === 0)
    return {
      ...base,
      status: 'ok',
      found: `QEMU supports ${formatList(requiredBackends)}`,
      fix: null,
    };
  return {
    ...base,
    status: 'missing',
    found: `this QEMU was built without the required network backends: ${formatList(missingBackends)}`,
    fix: {
      explanation: `The QEMU package of ${os.name} cannot run a rootless lab. Use the libvirt or VirtualBox provider.`,
      packages: [],
      commands: [halabCommand(options.labName, 'doctor --provider libvirt')],
    },
  };
};
