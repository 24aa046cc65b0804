import type { CommandResult, Runner } from '../../util/run.ts';
import { readHostFacts } from './facts.ts';
import { type Finding, isBlocking } from './findings.ts';
import { checkKvm } from './kvm.ts';
import { identifyOs } from './os.ts';
import {
  getProviderRequirements,
  type HostCheckDeps,
  type HostCheckOptions,
  type HostContext,
  type RequirementCheck,
} from './requirement.ts';
import { checkAcceleration } from './requirements/acceleration.ts';
import {
  checkBootLoaderTools,
  checkBoxEmulator,
  checkBoxTools,
  checkBuildDir,
  checkSubordinateIds,
  reportMissingBox,
} from './requirements/box.ts';
import { checkFenceDevice } from './requirements/fence-device.ts';
import { checkHypervisorConflict } from './requirements/hypervisor-conflict.ts';
import { checkSessionDaemon, checkSystemDaemon } from './requirements/libvirt.ts';
import { checkLibvirtPlugin } from './requirements/libvirt-plugin.ts';
import { checkLogout } from './requirements/logout.ts';
import { checkPackageConflicts } from './requirements/package-conflicts.ts';
import { checkPlatform } from './requirements/platform.ts';
import { checkQemu, checkQemuImg, checkQemuNetwork } from './requirements/qemu.ts';
import {
  checkFirmware,
  checkQemuForArch,
  checkQemuPlugin,
  checkQemuPluginPaths,
} from './requirements/qemu-provider.ts';
import { checkReaping } from './requirements/reaping.ts';
import {
  checkDisk,
  checkMemory,
  checkNode,
  checkRunDir,
  checkSsh,
  checkX86Processor,
} from './requirements/system.ts';
import { checkUserNamespace } from './requirements/user-namespace.ts';
import { checkVagrant, checkVirtualBox, checkVmware } from './requirements/vagrant.ts';
import { checkWsl } from './requirements/wsl.ts';
import { markTimedOutChecks, trackTimeouts } from './timeouts.ts';

const defaultDeps: HostCheckDeps = { readFacts: readHostFacts, checkKvm };

/**
 * The default time limit of a command. A check ends as soon as its command does, so a long limit
 * costs nothing on an idle host and lets a busy host finish.
 */
const COMMAND_TIMEOUT_MS = 120_000;

/**
 * Checks whether the host meets all requirements for running a lab. Returns the results in the
 * order in which the user should fix the problems. If a check's command times out, the result has
 * the status "unknown".
 * The checks run concurrently. Two checks are slow: booting a KVM guest and loading the Vagrant
 * plugin. Their results are cached in `options.dataDir`. With cached results, most of the time goes
 * into running `vagrant --version` and starting libvirt's session daemon.
 */
export async function checkHost(
  run: Runner,
  options: HostCheckOptions,
  deps: HostCheckDeps = defaultDeps,
): Promise<Finding[]> {
  const facts = deps.readFacts(options);
  const os = identifyOs(facts.platform, facts.osRelease);
  const host: HostContext = { run: createSharedRunner(run), options, facts, os, deps };
  const outcomes = await Promise.all(selectChecks(host).map((check) => trackTimeouts(host, check)));
  const findings = markTimedOutChecks(outcomes, options.labName);
  // If the lab cannot run here at all (VirtualBox on Apple silicon), other findings are noise.
  const fatal = findings.find(
    (finding) => ['platform', 'processor'].includes(finding.id) && isBlocking(finding),
  );
  if (fatal !== undefined) return [fatal];
  const conflicts = await trackTimeouts(host, (tracked) =>
    checkPackageConflicts(tracked, findings),
  );
  return dropRedundantLibvirtFinding([
    ...findings,
    ...markTimedOutChecks([conflicts], options.labName),
  ]);
}

/**
 * Wraps a command runner for use by all host checks. The wrapper adds the sbin directories to PATH
 * and sets the default timeout. The wrapper also caches each command's result, because several
 * checks run the same command, such as `vagrant --version`.
 */
function createSharedRunner(run: Runner): Runner {
  // Debian leaves sbin, which holds libvirtd and mke2fs, out of an ordinary user's PATH.
  const env = { PATH: `${process.env.PATH ?? ''}:/usr/local/sbin:/usr/sbin:/sbin` };
  const results = new Map<string, Promise<CommandResult>>();
  return (command, options = {}) => {
    const key = JSON.stringify([command, options.cwd, options.env]);
    const result =
      results.get(key) ??
      run(command, { timeoutMs: COMMAND_TIMEOUT_MS, ...options, env: { ...env, ...options.env } });
    results.set(key, result);
    return result;
  };
}

/**
 * Removes the result "libvirt's session daemon does not work" from the host check results if
 * another result already reports the cause. Two causes count: the host does not reap zombie
 * processes, or the host forbids user namespaces. The removed result advises starting the daemon by
 * hand, which would not help in either case.
 */
function dropRedundantLibvirtFinding(findings: readonly Finding[]): Finding[] {
  const hasCause = findings.some(
    (finding) => ['reaping', 'user-namespace'].includes(finding.id) && isBlocking(finding),
  );
  return findings.filter(
    (finding) =>
      !(
        hasCause &&
        finding.id === 'libvirt' &&
        isBlocking(finding) &&
        finding.fix?.packages.length === 0
      ),
  );
}

function selectChecks(host: HostContext): RequirementCheck[] {
  const { options, facts } = host;
  if (facts.platform === 'win32') return [checkPlatform];
  const isRoot = facts.uid === 0;
  const general = [checkSsh, checkMemory, checkDisk, checkHypervisorConflict];
  const { hypervisor } = getProviderRequirements(options);
  const box = options.needsBoxBuild === true ? selectBoxChecks(host) : [];
  if (hypervisor === 'virtualbox')
    return [checkX86Processor, checkNode, checkVagrant, checkVirtualBox, ...general, ...box];
  if (hypervisor === 'vmware')
    return [checkX86Processor, checkNode, checkVagrant, checkVmware, ...general, ...box];
  if (hypervisor === 'qemu')
    return [
      checkNode,
      checkVagrant,
      checkQemuPlugin,
      checkQemuPluginPaths,
      checkQemuForArch,
      checkQemuImg,
      checkFirmware,
      checkAcceleration,
      ...general,
      ...box,
    ];
  if (facts.platform !== 'linux') return [checkPlatform];
  const common = [
    checkPlatform,
    checkWsl,
    checkNode,
    checkVagrant,
    checkLibvirtPlugin,
    checkQemu,
    checkQemuImg,
  ];
  if (hypervisor === 'system-libvirt')
    return [...common, checkSystemDaemon, checkAcceleration, ...general, ...box];
  return [
    ...common,
    checkQemuNetwork,
    checkSessionDaemon,
    checkReaping,
    ...(isRoot ? [checkUserNamespace] : []),
    checkRunDir,
    checkAcceleration,
    ...general,
    checkFenceDevice,
    checkLogout,
    ...box,
  ];
}

/**
 * Returns the host checks that must pass before halab can build the Vagrant box. The box can only
 * be built on Linux. On other systems, the list contains just one check, which reports that the box
 * is missing.
 */
const selectBoxChecks = (host: HostContext): RequirementCheck[] =>
  host.facts.platform !== 'linux'
    ? [reportMissingBox]
    : [
        checkBoxTools,
        checkBoxEmulator,
        ...(getProviderRequirements(host.options).hypervisor === 'lab-libvirt'
          ? []
          : [checkBootLoaderTools]),
        ...(host.facts.uid === 0 ? [] : [checkSubordinateIds]),
        checkBuildDir,
      ];
