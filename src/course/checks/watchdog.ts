import * as z from 'zod';
import type { Question } from '../../cluster/collect.ts';
import { plainSeconds } from '../../cluster/stacks/pacemaker/parse/duration.ts';
import { type OwnReset, parseOwnReset } from '../../cluster/stacks/pacemaker/parse/watchdog.ts';
import type { ReachableMachine } from '../../cluster/state.ts';
import type { Machine } from '../../lab/machine.ts';
import { isFencingOn } from './cluster-options.ts';
import { nodesOrAllSchema } from './places.ts';
import {
  type ClusterView,
  clusterView,
  failed,
  listed,
  misconfigured,
  nodesOrAll,
  passed,
  reachAll,
  type Scene,
} from './select.ts';
import { truth } from './settings.ts';
import type { Verdict } from './verdict.ts';

export const watchdogSchema = z.strictObject({ nodes: nodesOrAllSchema });

type Expected = z.infer<typeof watchdogSchema>;

/** SBD's settings, and what the kernel tells of the watchdogs. */
const askOwnReset =
  "grep -hs '^SBD_' /etc/default/sbd; grep -Hs . /sys/class/watchdog/watchdog*/{identity,state,timeout}; true";

export const questionOfWatchdog = (
  { nodes }: Expected,
  machines: readonly Machine[],
): Question[] => [{ run: askOwnReset, on: nodesOrAll(nodes, machines) }];

/** Seconds after which SBD takes a silent Pacemaker or Corosync for dead (sbd 1.5.2: sbd-inquisitor.c, timeout_io and timeout_loop). */
const silence = 4;

/**
 * A node without quorum resets itself: SBD, with no disk, feeds a watchdog that is a card, and Pacemaker waits for longer
 * than that can take before it believes that the node is off (sbd(8), pacemaker-controld(7)).
 */
export function judgeWatchdog({ nodes }: Expected, scene: Scene): Verdict {
  const wanted = nodesOrAll(nodes, scene.machines);
  const expectation = `A watchdog resets ${listed(wanted)} when they have no quorum, before another node takes over`;
  const timeouts: number[] = [];
  const machines = reachAll(scene.state, wanted);
  if (typeof machines === 'string') return failed(expectation, machines);
  for (const machine of machines) {
    const answer = machine.answers[askOwnReset];
    if (answer === undefined || answer.exitCode === null)
      return failed(expectation, `${machine.name} did not tell in time what watchdog it has.`);
    const own = parseOwnReset(answer.output);
    const wrong = wronglyConfigured(machine, own);
    if (wrong !== null) return misconfigured(expectation, wrong);
    const idle = notFed(machine, own);
    if (idle !== null) return failed(expectation, idle);
    timeouts.push(timeoutIn(own));
  }
  const view = clusterView(scene);
  if (typeof view === 'string') return failed(expectation, view);
  if (!isFencingOn(view.cib, view.status))
    return misconfigured(
      expectation,
      'Fencing is off (stonith-enabled): Pacemaker takes over at once, and waits for no watchdog.',
    );
  const longest = Math.max(...timeouts);
  const patience = patienceIn(view, longest);
  if (patience === 0)
    return misconfigured(
      expectation,
      'stonith-watchdog-timeout is not set: Pacemaker does not count on the watchdogs.',
    );
  const sync = syncTimeoutIn(scene, wanted);
  const latest = sync + silence + longest;
  const device = sync === 0 ? '' : `${sync} s until the quorum device is given up, `;
  if (patience < latest)
    return misconfigured(
      expectation,
      `stonith-watchdog-timeout is ${patience} s, but a node may live for ${latest} s without the others (${device}${silence} s until SBD notices, ${longest} s of the watchdog): two would run the same.`,
    );
  return passed(
    expectation,
    `A node that has lost the others is reset within ${latest} s, and Pacemaker waits for ${patience} s.`,
  );
}

/** Seconds after which a watchdog resets its machine; SBD's own default is 5 (sbd(8)). */
const timeoutIn = ({ settings }: OwnReset): number =>
  Number.parseInt(settings.SBD_WATCHDOG_TIMEOUT ?? '5', 10) || 5;

/** What can never work on a node as it is configured, in a sentence; null when nothing is. */
function wronglyConfigured(
  { name, units, corosyncConf }: ReachableMachine,
  own: OwnReset,
): string | null {
  const disk = own.settings.SBD_DEVICE ?? '';
  if (disk !== '')
    return `SBD on ${name} goes by messages on ${disk} (SBD_DEVICE): a node without quorum lives on, as long as it can read them.`;
  if (truth(own.settings.SBD_PACEMAKER ?? '') === false)
    return `SBD on ${name} does not ask the cluster (SBD_PACEMAKER), so it cannot know whether there is quorum.`;
  if (corosyncConf?.twoNode === true)
    return `corosync.conf on ${name} has two_node, which gives quorum to both halves: SBD trusts neither, and both nodes are reset.`;
  const timeout = timeoutIn(own);
  const sync = corosyncConf?.device?.syncTimeout ?? 0;
  if (sync > timeout)
    return `On ${name} the quorum device may take ${sync} s for its word (sync_timeout), and SBD's watchdog waits for ${timeout} s: SBD does not believe in such a quorum, and lets the node be reset.`;
  return /^enabled/.test(units['sbd.service']?.enabled ?? '')
    ? null
    : `SBD does not come with the cluster on ${name}: sbd.service is ${units['sbd.service']?.enabled || 'not there'}.`;
}

/** Why no card watches over a node now, in a sentence; null when one does. */
function notFed({ name, units }: ReachableMachine, own: OwnReset): string | null {
  const sbd = units['sbd.service']?.active;
  if (sbd !== 'active')
    return `SBD is ${sbd ?? 'not known'} on ${name}. It starts with Corosync and not by hand, so restart the cluster there.`;
  const device = (own.settings.SBD_WATCHDOG_DEV ?? '/dev/watchdog').replace(/^.*\//, '');
  const card = own.watchdogs[device === 'watchdog' ? 'watchdog0' : device];
  if (card === undefined)
    return `${name} has no watchdog /dev/${device}: the driver of the card is not loaded.`;
  if (/^software/i.test(card.identity))
    return `The watchdog of ${name} is the kernel itself (softdog), and hangs when that hangs. Use the card.`;
  if (!card.active) return `Nobody feeds the watchdog of ${name} (${card.identity}).`;
  const timeout = timeoutIn(own);
  return card.timeout === timeout
    ? null
    : `The watchdog of ${name} waits for ${card.timeout} s, and /etc/default/sbd says ${timeout} s. SBD reads that when it starts, with the cluster.`;
}

/**
 * Seconds that Pacemaker waits before it takes a node for reset; 0: it does not count on that. Anything below 0 is twice the
 * watchdog's time (3.0.0: lib/common/watchdog.c, pcmk__valid_stonith_watchdog_timeout).
 */
function patienceIn({ cib }: ClusterView, longest: number): number {
  const set = cib.properties['stonith-watchdog-timeout'] ?? '0';
  return /^\s*-/.test(set) ? 2 * longest : (plainSeconds(set) ?? 0);
}

/** The longest that Corosync waits for its quorum device on these nodes, in seconds; 0: there is none. */
const syncTimeoutIn = ({ state }: Scene, nodes: readonly string[]): number =>
  Math.max(
    ...nodes.map((name) => {
      const machine = state.machines[name];
      return machine?.reachable ? (machine.corosyncConf?.device?.syncTimeout ?? 0) : 0;
    }),
  );
