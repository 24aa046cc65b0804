import { wrapAsSessionUser } from '../../providers/rootless/libvirt.ts';
import { querySessionDaemon } from '../libvirt-session.ts';
import { createInstallFix } from '../remedies.ts';
import { getFirstLine, isInstalled, type RequirementCheck } from '../requirement.ts';

/** Checks that a libvirt session daemon starts and has its QEMU, storage and network drivers. */
export const checkSessionDaemon: RequirementCheck = async ({ run, os, options }) => {
  const [result, libvirtd, virtqemud] = await Promise.all([
    querySessionDaemon(run, options.dataDir),
    run(['libvirtd', '--version']),
    run(['virtqemud', '--version']),
  ]);
  const base = {
    id: 'libvirt',
    title: "libvirt's session daemon",
    needed: 'virsh must be installed and the libvirt session daemon must work',
  };
  const install = createInstallFix(['libvirt-session'], os);
  const problem =
    /^error: (?!failed to connect to the hypervisor)(.*)/m.exec(result.stderr)?.[1] ?? '';
  const version = /^Using library: libvirt (\S+)/m.exec(result.stdout)?.[1];
  // As root, virsh runs under unshare(1), which reports the missing executable itself.
  if (!isInstalled(result) || /failed to execute virsh/.test(result.stderr)) {
    return { ...base, status: 'missing', found: 'virsh is not installed', fix: install };
  }
  if (!isInstalled(libvirtd) && !isInstalled(virtqemud))
    return {
      ...base,
      status: 'missing',
      found: 'the libvirt daemon is not installed',
      fix: install,
    };
  const driver = /^error: (.*connection driver.*)/m.exec(result.stderr)?.[1];
  if (driver !== undefined)
    return {
      ...base,
      status: 'missing',
      found: `a libvirt driver is missing: ${driver}`,
      fix: install,
    };
  if (result.exitCode === 0 && problem === '' && version !== undefined) {
    return {
      ...base,
      status: 'ok',
      found: `libvirt ${version} with a working session daemon`,
      fix: null,
    };
  }
  return {
    ...base,
    status: 'missing',
    found: `libvirt's session daemon does not work: ${problem || getFirstLine(result)}`,
    fix: {
      explanation: 'Start the libvirt daemon by hand to see its error messages.',
      packages: [],
      commands: [wrapAsSessionUser(['libvirtd', '--verbose']).join(' ')],
    },
  };
};

/** Checks that the current user can connect to libvirt's system daemon (qemu:///system). */
export const checkSystemDaemon: RequirementCheck = async ({ run, os, facts }) => {
  const [result, libvirtd, virtqemud] = await Promise.all([
    run(['virsh', '--quiet', '--connect', 'qemu:///system', 'version']),
    run(['libvirtd', '--version']),
    run(['virtqemud', '--version']),
  ]);
  const base = {
    id: 'libvirt',
    title: "libvirt's system daemon",
    needed: "virsh must be installed and able to connect to libvirt's system daemon",
  };
  const version = /^Using library: libvirt (\S+)/m.exec(result.stdout)?.[1];
  if (result.exitCode === 0 && version !== undefined)
    return {
      ...base,
      status: 'ok',
      found: `libvirt ${version} with a working system daemon`,
      fix: null,
    };
  if (!isInstalled(result))
    return {
      ...base,
      status: 'missing',
      found: 'virsh is not installed',
      fix: createInstallFix(['libvirt-system'], os),
    };
  if (!isInstalled(libvirtd) && !isInstalled(virtqemud)) {
    return {
      ...base,
      status: 'missing',
      found: 'the libvirt daemon is not installed',
      fix: createInstallFix(['libvirt-system'], os),
    };
  }
  const problem =
    /^error: (?!failed to connect to the hypervisor)(.*)/m.exec(result.stderr)?.[1] ??
    getFirstLine(result);
  const isDenied = /[Pp]ermission denied|authentication/.test(problem);
  return {
    ...base,
    status: 'missing',
    found: `cannot connect to libvirt's system daemon: ${problem}`,
    fix: isDenied
      ? {
          explanation: 'Join the libvirt group, then log in again.',
          packages: [],
          commands: [`sudo usermod --append --groups libvirt ${facts.user}`],
        }
      : {
          explanation: 'Start the libvirt daemon.',
          packages: [],
          commands: [`sudo systemctl start ${isInstalled(libvirtd) ? 'libvirtd' : 'virtqemud'}`],
        },
  };
};
