import type { ClusterState } from '../../src/cluster/state.ts';
import type { Lab } from '../../src/lab/state/lab.ts';
import type { Shell } from '../../src/lab/state/machine.ts';
import { onAbort } from '../../src/util/interruption.ts';
import type { Draft } from '../checks/state-builder.ts';
import {
  answerLogRead,
  formatRecords,
  formatSample,
  isRecordRead,
} from '../fixtures/client-log.ts';
import { type InMemoryLab, unreachable } from '../support/in-memory-lab.ts';

export const VIP = '192.168.56.100';

/** What goes wrong after a VM has lost power or shut down. */
export interface Flaws {
  readonly isOverloaded?: boolean;
  readonly stopsService?: boolean;
  readonly losesData?: boolean;
  readonly isMisconfigured?: boolean;
  readonly restartsForever?: boolean;
  readonly isUnreadable?: boolean;
  readonly regainsPower?: boolean;
  readonly failsToLeave?: boolean;
  readonly refusesSsh?: boolean;
  /** The flaws show only after a power cut, and not after a shutdown. */
  readonly survivesRestart?: boolean;
}

/** For this many polls, the surviving node still lists a node that has lost power as online. */
const UNNOTICED_POLLS = 3;

/**
 * Makes an in-memory lab behave like a Pacemaker pair with a virtual IP address and a client. The
 * scripts "LEAVE" and "REJOIN" put a node into standby and back. A restore ends all flaws.
 */
export function simulatePair(memory: InMemoryLab, flaws: Flaws) {
  const standby = new Set<string>();
  const watchers = new Map<string, (line: string) => void>();
  let [holder, log, pollsSinceCut, hasShutDown] = ['node1', '', 0, false];
  const isCut = (): boolean => memory.calls.includes('power off node2');
  const isDisturbed = (): boolean =>
    (isCut() || (hasShutDown && !flaws.survivesRestart)) &&
    !memory.calls.some((call) => call.startsWith('restore '));
  const has = (flaw: keyof Flaws): boolean => flaws[flaw] === true && isDisturbed();
  const isUnnoticed = (): boolean =>
    memory.power.node2 === 'off' && pollsSinceCut <= UNNOTICED_POLLS;

  function findHolder(): string | null {
    if (has('stopsService') && !isUnnoticed()) return null;
    const eligible = ['node1', 'node2'].filter(
      (node) => memory.power[node] === 'running' && !standby.has(node),
    );
    holder = eligible.find((node) => node === holder) ?? eligible[0] ?? holder;
    return eligible.includes(holder) ? holder : null;
  }

  function simulate(observed: ClusterState, commands: readonly string[]): ClusterState {
    if (memory.power.node2 === 'off') pollsSinceCut += 1;
    if (has('regainsPower')) memory.power.node2 = 'running';
    const state = structuredClone(observed) as Draft<ClusterState>;
    const node = findHolder();
    for (const machine of Object.values(state.machines)) {
      if (!machine.reachable) continue;
      for (const run of commands) {
        const isLost = has('losesData') && /has-data|lost/.test(run);
        machine.commandOutputs[run] = {
          output: `lost ${Number(isLost)}`,
          exitCode: Number(isLost),
        };
      }
      const { pacemaker, cib, addresses } = machine;
      if (pacemaker === null || cib === null) continue;
      const own = addresses.filter(({ ip }) => ip !== VIP);
      const vip = own.slice(-1).map((address) => ({ ...address, ip: VIP }));
      machine.addresses = machine.name === node ? [...own, ...vip] : own;
      for (const member of pacemaker.nodes)
        member.online = memory.power[member.name] === 'running' || isUnnoticed();
      if (has('isMisconfigured')) cib.properties['stonith-enabled'] = 'true';
      if (!has('restartsForever')) continue;
      pacemaker.failCounts = [{ resource: 'vip', node: 'node1', count: memory.calls.length }];
      pacemaker.dcState = 'S_TRANSITION_ENGINE';
    }
    if (has('isUnreadable'))
      state.machines.node1 = { name: 'node1', reachable: false, reason: 'no answer within 10 s' };
    return state as ClusterState;
  }

  function getOutput(script: string): string {
    if (script.includes('"lost COUNT"')) return `lost ${Number(has('losesData'))}`;
    if (isRecordRead(script)) return formatRecords(log, Number(has('losesData')));
    if (!script.includes('offset_bytes')) return '';
    if (memory.power.node2 === 'off') pollsSinceCut += 1;
    if (has('regainsPower')) memory.power.node2 = 'running';
    const node = findHolder();
    log += formatSample(Date.now() / 1000, node !== null, 0.5);
    for (const [name, report] of watchers) report(name === node ? 'yes' : 'no');
    return answerLogRead(script, log, Date.now() / 1000) ?? '';
  }

  memory.fixture = () => 'vip-started';
  memory.respond = (machine, script) => {
    const failsToLeave = script.endsWith('LEAVE') && flaws.failsToLeave === true;
    if (script.includes('systemctl poweroff')) [memory.power[machine], hasShutDown] = ['off', true];
    if (script.endsWith('LEAVE') && !failsToLeave) standby.add(machine);
    if (script.endsWith('REJOIN')) standby.delete(machine);
    const exitCode = Number(failsToLeave);
    return { reached: true, exitCode, stdout: getOutput(script), stderr: '', durationMs: 1 };
  };

  const createShell = (lab: Lab): Shell => ({
    async runAsRoot(machine, script, { onLine, signal } = {}) {
      if (onLine && memory.power[machine] === 'running')
        await new Promise<void>((end) => {
          watchers.set(machine, (line) => (memory.power[machine] === 'off' ? end() : onLine(line)));
          onAbort(signal, end);
        }).finally(() => watchers.delete(machine));
      const result = await memory.deps.createShell(lab).runAsRoot(machine, script);
      return machine === 'node2' && has('refusesSsh') ? unreachable : result;
    },
  });
  return { createShell, simulate, isDisturbed };
}
