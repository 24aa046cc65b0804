import type { CommandResult, Runner } from '../../util/run.ts';
import { readComputer } from './computer.ts';
import {
  type Examination,
  type ExamineOptions,
  type Host,
  needsOf,
  type Senses,
} from './examination.ts';
import { type Finding, isBlocking } from './findings.ts';
import { findKvm } from './kvm.ts';
import { acceleration } from './needs/acceleration.ts';
import {
  bootLoader,
  boxFolder,
  boxFromElsewhere,
  boxTools,
  boxUser,
  emulator,
} from './needs/box.ts';
import { disk, memory, node, processor, runFolder, ssh } from './needs/computer.ts';
import { conflicts } from './needs/conflicts.ts';
import { sessionDaemon, systemDaemon } from './needs/libvirt.ts';
import { logout } from './needs/logout.ts';
import { userNamespace } from './needs/namespace.ts';
import { platform } from './needs/platform.ts';
import { plugin } from './needs/plugin.ts';
import { powerSwitch } from './needs/power-switch.ts';
import { network, qemu, qemuImg } from './needs/qemu.ts';
import { firmware, pluginPaths, qemuOfArch, qemuPlugin } from './needs/qemu-alone.ts';
import { reaping } from './needs/reaping.ts';
import { rival } from './needs/rival.ts';
import { vagrant, virtualbox, vmware } from './needs/vagrant.ts';
import { wsl } from './needs/wsl.ts';
import { readOs } from './os.ts';

const realSenses: Senses = { computer: readComputer, kvm: findKvm };

/**
 * What this computer has and lacks for a lab, one finding for each need, in the order in which a
 * person would mend them. Everything is looked at at once. Takes about as long as `vagrant --version`
 * and a start of libvirt's session daemon; what is slow is tried once and remembered in `dataDir`: KVM
 * for each boot, Vagrant's plugin for each set of versions.
 */
export async function examine(
  run: Runner,
  options: ExamineOptions,
  senses: Senses = realSenses,
): Promise<Finding[]> {
  const computer = senses.computer(options);
  const os = readOs(computer.platform, computer.osRelease);
  // Ordinary users of Debian have no sbin in their path, where libvirtd and mke2fs live.
  const env = { PATH: `${process.env.PATH ?? ''}:/usr/local/sbin:/usr/sbin:/sbin` };
  const asked = new Map<string, Promise<CommandResult>>();
  // Several needs ask the same, a version say: once is enough.
  const ask: Runner = (command, more = {}) => {
    const key = JSON.stringify([command, more.cwd, more.env]);
    const answer =
      asked.get(key) ?? run(command, { timeout: 20_000, ...more, env: { ...env, ...more.env } });
    asked.set(key, answer);
    return answer;
  };
  const host: Host = { run: ask, options, computer, os, senses };
  const findings = (
    await Promise.all(examinationsFor(host).map((examination) => examination(host)))
  ).filter((finding) => finding !== null);
  // What else a system lacks is of no use to know where the lab cannot be had at all, as VirtualBox's on Apple silicon.
  const barred = findings.find(
    (finding) => ['platform', 'processor'].includes(finding.id) && isBlocking(finding),
  );
  if (barred !== undefined) return [barred];
  const conflict = await conflicts(host, findings);
  return withoutConsequences(conflict === null ? findings : [...findings, conflict]);
}

/**
 * The findings without a session daemon that cannot work because of another one: it has no fix of its own, and the one
 * that is named would only make it fail again.
 */
function withoutConsequences(findings: readonly Finding[]): Finding[] {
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

function examinationsFor(host: Host): Examination[] {
  const { options, computer } = host;
  if (computer.platform === 'win32') return [platform];
  const root = computer.uid === 0;
  const last = [ssh, memory, disk, rival];
  const { hypervisor } = needsOf(options);
  const box = options.needBox === true ? boxExaminations(host) : [];
  if (hypervisor === 'virtualbox') return [processor, node, vagrant, virtualbox, ...last, ...box];
  if (hypervisor === 'vmware') return [processor, node, vagrant, vmware, ...last, ...box];
  if (hypervisor === 'qemu')
    return [
      node,
      vagrant,
      qemuPlugin,
      pluginPaths,
      qemuOfArch,
      qemuImg,
      firmware,
      acceleration,
      ...last,
      ...box,
    ];
  if (computer.platform !== 'linux') return [platform];
  const common = [platform, wsl, node, vagrant, plugin, qemu, qemuImg];
  if (hypervisor === 'system-libvirt')
    return [...common, systemDaemon, acceleration, ...last, ...box];
  return [
    ...common,
    network,
    sessionDaemon,
    reaping,
    ...(root ? [userNamespace] : []),
    runFolder,
    acceleration,
    ...last,
    powerSwitch,
    logout,
    ...box,
  ];
}

/** What building the box takes; only Linux can. */
const boxExaminations = (host: Host): Examination[] =>
  host.computer.platform !== 'linux'
    ? [boxFromElsewhere]
    : [
        boxTools,
        emulator,
        ...(needsOf(host.options).hypervisor === 'lab-libvirt' ? [] : [bootLoader]),
        ...(host.computer.uid === 0 ? [] : [boxUser]),
        boxFolder,
      ];
