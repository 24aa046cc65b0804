import * as z from 'zod';
import type { Cib } from '../cluster/pacemaker-state.ts';
import { parseDurationSeconds } from '../cluster/stacks/pacemaker/parse/duration.ts';
import { parseSelfFencing, type SelfFencing } from '../cluster/stacks/pacemaker/parse/watchdog.ts';
import type { ReachableMachine } from '../cluster/state.ts';
import { formatList } from '../util/format-list.ts';
import { defineCheck } from './check.ts';
import { isFencingEnabled } from './cluster-options.ts';
import { getClusterView } from './cluster-view.ts';
import { nodesOrAllSchema } from './machine-selector.ts';
import { checkEachMachine, requireMachines, resolveNodeNames } from './machines.ts';
import { defineMessages, type Strings } from './messages.ts';
import { loadScriptCommand } from './script-command.ts';
import { parseBoolean } from './settings.ts';
import {
  type CheckResult,
  failed,
  isCheckResult,
  misconfigured,
  passed,
  unknown,
} from './verdict.ts';

/**
 * How long SBD takes to declare an unresponsive Pacemaker or Corosync dead (sbd 1.5.2:
 * sbd-inquisitor.c, timeout_io and timeout_loop).
 */
const SBD_DETECTION_SECONDS = 4;

/** The default of SBD_WATCHDOG_TIMEOUT (sbd(8)). */
const DEFAULT_WATCHDOG_SECONDS = 5;

const loadWatchdogCommand = (): string => loadScriptCommand('read-watchdog.sh');

/** How long Pacemaker waits for a lost node, and how long that node can take to reset itself. */
type Timing = Record<'waitSeconds' | 'resetSeconds' | 'syncSeconds' | 'watchdogSeconds', number>;

const message = defineMessages({
  'watchdog.expected': ({ nodes }: { nodes: string[] }) =>
    `A watchdog resets ${formatList(nodes)} on loss of quorum, before another node takes over`,
  'watchdog.ok': ({ resetSeconds, waitSeconds }: Timing) =>
    `The watchdog resets an isolated node within ${resetSeconds} s, and Pacemaker waits ${waitSeconds} s before it starts that node's resources elsewhere.`,
  'watchdog.timed-out': ({ node }: Strings<'node'>) =>
    `${node} did not report its watchdog settings in time.`,
  'watchdog.fencing-disabled': () =>
    "Fencing is disabled (stonith-enabled=false), so Pacemaker takes over a lost node's resources immediately, without waiting for the watchdog to reset that node.",
  'watchdog.timeout-not-set': () =>
    'The cluster property stonith-watchdog-timeout is not set, so Pacemaker does not rely on the watchdogs to reset a lost node.',
  'watchdog.timeout-too-short': ({
    waitSeconds,
    resetSeconds,
    syncSeconds,
    watchdogSeconds,
  }: Timing) =>
    `stonith-watchdog-timeout is ${waitSeconds} s, but an isolated node can keep running for ${resetSeconds} s (${syncSeconds === 0 ? '' : `${syncSeconds} s for the quorum device to time out, `}${SBD_DETECTION_SECONDS} s for SBD to notice, ${watchdogSeconds} s for the watchdog). Pacemaker would take over too early, so two nodes could run the same resources.`,
  'watchdog.sbd-uses-disk': ({ node, device }: Strings<'node' | 'device'>) =>
    `SBD on ${node} uses the disk ${device} (SBD_DEVICE), but should run without a disk. SBD does not reset a node that loses quorum while the node can still read that disk.`,
  'watchdog.sbd-ignores-pacemaker': ({ node }: Strings<'node'>) =>
    `SBD on ${node} has its Pacemaker integration disabled (SBD_PACEMAKER), so it cannot detect a loss of quorum.`,
  'watchdog.two-node': ({ node }: Strings<'node'>) =>
    `corosync.conf on ${node} sets two_node, which gives quorum to both partitions after a network split. SBD does not trust that quorum, so the watchdogs would reset both nodes.`,
  'watchdog.sync-timeout-too-long': ({
    node,
    syncSeconds,
    watchdogSeconds,
  }: {
    node: string;
    syncSeconds: number;
    watchdogSeconds: number;
  }) =>
    `On ${node}, the quorum device may take ${syncSeconds} s to vote (sync_timeout), which is longer than SBD's watchdog timeout of ${watchdogSeconds} s. With these settings, SBD ignores the quorum status and lets the watchdog reset the node.`,
  'watchdog.sbd-not-enabled': ({ node, state }: Strings<'node' | 'state'>) =>
    `SBD is not set to start together with the cluster on ${node}: sbd.service is ${state || 'missing'}.`,
  'watchdog.sbd-not-running': ({ node, state }: { node: string; state: string | null }) =>
    `sbd.service is ${state ?? 'in an unknown state'} on ${node}. SBD starts with Corosync and cannot be started manually, so restart the cluster on that node.`,
  'watchdog.device-missing': ({ node, device }: Strings<'node' | 'device'>) =>
    `${node} has no watchdog device /dev/${device}: its driver is not loaded.`,
  'watchdog.softdog': ({ node }: Strings<'node'>) =>
    `${node} uses the kernel's software watchdog (softdog), which stops working if the kernel hangs. Use the hardware watchdog device.`,
  'watchdog.not-armed': ({ node, identity: driverName }: Strings<'node' | 'identity'>) =>
    `The watchdog device of ${node} (${driverName}) is inactive: no process is using it.`,
  'watchdog.timeout-not-applied': ({
    node,
    actualSeconds,
    watchdogSeconds,
  }: {
    node: string;
    actualSeconds: number | null;
    watchdogSeconds: number;
  }) =>
    `The watchdog of ${node} has a timeout of ${actualSeconds} s, but /etc/default/sbd sets ${watchdogSeconds} s. SBD only reads that file at startup, so restart the cluster on that node.`,
});

/**
 * Checks that a node that loses quorum is reset by its watchdog before another node takes over. SBD
 * must run without a disk and use a hardware watchdog. Pacemaker's stonith-watchdog-timeout must be
 * at least as long as the reset can take (sbd(8), pacemaker-controld(7)).
 */
export const watchdogCheck = defineCheck(z.strictObject({ nodes: nodesOrAllSchema }), {
  describe: ({ nodes }, machines) =>
    message('watchdog.expected', { nodes: resolveNodeNames(nodes, machines) }),
  getCommands: ({ nodes }, machines) => [
    { run: loadWatchdogCommand(), on: resolveNodeNames(nodes, machines) },
  ],
  evaluate(spec, context) {
    const nodes = resolveNodeNames(spec.nodes, context.machines);
    const nodeStates = requireMachines(context.state, nodes);
    if (isCheckResult(nodeStates)) return nodeStates;
    const watchdogTimeouts: number[] = [];
    const problem = checkEachMachine(context, nodes, (machine) => {
      const result = machine.commandOutputs[loadWatchdogCommand()];
      if (result === undefined || result.exitCode === null)
        return unknown(message('watchdog.timed-out', { node: machine.name }));
      const setup = parseSelfFencing(result.output);
      const checkResult = checkSbdConfig(machine, setup) ?? checkWatchdogArmed(machine, setup);
      if (checkResult !== null) return checkResult;
      watchdogTimeouts.push(getWatchdogSeconds(setup));
      return null;
    });
    if (problem !== null) return problem;
    const view = getClusterView(context);
    if (isCheckResult(view)) return view;
    if (!isFencingEnabled(view.cib, view.status))
      return misconfigured(message('watchdog.fencing-disabled'));
    const watchdogSeconds = Math.max(...watchdogTimeouts);
    const waitSeconds = getPacemakerWaitSeconds(view.cib, watchdogSeconds);
    if (waitSeconds === 0) return misconfigured(message('watchdog.timeout-not-set'));
    const syncSeconds = Math.max(...nodeStates.map(getSyncTimeoutSeconds));
    const resetSeconds = syncSeconds + SBD_DETECTION_SECONDS + watchdogSeconds;
    const timing = { waitSeconds, resetSeconds, syncSeconds, watchdogSeconds };
    if (waitSeconds < resetSeconds)
      return misconfigured(message('watchdog.timeout-too-short', timing));
    return passed(message('watchdog.ok', timing));
  },
});

/**
 * Returns the watchdog timeout in seconds from the SBD_WATCHDOG_TIMEOUT setting. Returns SBD's
 * default timeout if the setting is missing or invalid.
 */
const getWatchdogSeconds = ({ settings }: SelfFencing): number =>
  Number.parseInt(settings.SBD_WATCHDOG_TIMEOUT ?? '', 10) || DEFAULT_WATCHDOG_SECONDS;

/**
 * Returns how many seconds Corosync on a node waits for its quorum device (sync_timeout). Returns 0
 * if the node has no quorum device.
 */
const getSyncTimeoutSeconds = ({ corosyncConf }: ReachableMachine): number =>
  corosyncConf?.device?.syncTimeoutSeconds ?? 0;

/**
 * Checks that SBD and Corosync are configured so that the watchdog resets a node that loses quorum.
 * Returns null if so, or a permanent failure that names the wrong setting.
 */
function checkSbdConfig(machine: ReachableMachine, setup: SelfFencing): CheckResult | null {
  const { name: node, units, corosyncConf } = machine;
  const device = setup.settings.SBD_DEVICE ?? '';
  if (device !== '') return misconfigured(message('watchdog.sbd-uses-disk', { node, device }));
  if (parseBoolean(setup.settings.SBD_PACEMAKER ?? '') === false)
    return misconfigured(message('watchdog.sbd-ignores-pacemaker', { node }));
  if (corosyncConf?.twoNode === true) return misconfigured(message('watchdog.two-node', { node }));
  const watchdogSeconds = getWatchdogSeconds(setup);
  const syncSeconds = getSyncTimeoutSeconds(machine);
  if (syncSeconds > watchdogSeconds) {
    return misconfigured(
      message('watchdog.sync-timeout-too-long', { node, syncSeconds, watchdogSeconds }),
    );
  }
  const state = units['sbd.service']?.enabled ?? '';
  return state === 'enabled'
    ? null
    : misconfigured(message('watchdog.sbd-not-enabled', { node, state }));
}

/**
 * Checks that SBD is running on a node and has activated a hardware watchdog, with the timeout that
 * /etc/default/sbd sets. Returns null if so, or a failure.
 */
function checkWatchdogArmed(
  { name: node, units }: ReachableMachine,
  setup: SelfFencing,
): CheckResult | null {
  const state = units['sbd.service']?.active ?? null;
  if (state !== 'active') return failed(message('watchdog.sbd-not-running', { node, state }));
  const device = (setup.settings.SBD_WATCHDOG_DEV ?? '/dev/watchdog').replace(/^.*\//, '');
  const watchdog = setup.watchdogs[device === 'watchdog' ? 'watchdog0' : device];
  if (watchdog === undefined) return failed(message('watchdog.device-missing', { node, device }));
  if (/^software/i.test(watchdog.identity)) return failed(message('watchdog.softdog', { node }));
  if (!watchdog.active)
    return failed(message('watchdog.not-armed', { node, identity: watchdog.identity }));
  const watchdogSeconds = getWatchdogSeconds(setup);
  if (watchdog.timeoutSeconds === watchdogSeconds) return null;
  return failed(
    message('watchdog.timeout-not-applied', {
      node,
      actualSeconds: watchdog.timeoutSeconds,
      watchdogSeconds,
    }),
  );
}

/**
 * Returns the cluster property stonith-watchdog-timeout in seconds. Pacemaker gives a lost node
 * this much time to reset itself, and then recovers its resources elsewhere. 0 means that Pacemaker
 * does not rely on the watchdog. If the property is negative, the result is twice the watchdog
 * timeout (Pacemaker 3.0.0: lib/common/watchdog.c, pcmk__valid_stonith_watchdog_timeout).
 */
function getPacemakerWaitSeconds({ properties }: Cib, watchdogSeconds: number): number {
  const value = properties['stonith-watchdog-timeout'] ?? '0';
  return /^\s*-/.test(value) ? 2 * watchdogSeconds : (parseDurationSeconds(value) ?? 0);
}
