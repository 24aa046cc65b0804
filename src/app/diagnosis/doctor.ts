import { observe } from '../../cluster/observe.ts';
import { createEngine } from '../../lab/engine/create-engine.ts';
import type { DoctorResult } from '../../lab/host/doctor-result.ts';
import { createSshShell } from '../../lab/ssh/ssh.ts';
import { type Lab, runsIncidents } from '../../lab/state/lab.ts';
import { runLocally } from '../../util/local-runner.ts';
import { formatTimeOfDay } from '../../util/time-format.ts';
import { findOverdueFaults } from '../lab/active-faults.ts';
import { diagnoseIncidentLab, diagnoseLabFacts, toWarning } from './diagnose.ts';
import { diagnoseFailover } from './failover.ts';
import { readVitals } from './vitals.ts';

/**
 * Lists the problems of a lab without repairing any. The VMs and the cluster are examined only if
 * the host meets its requirements and the VMs have been created.
 */
export async function diagnoseLab(lab: Lab, isHostReady: boolean): Promise<DoctorResult[]> {
  const canReachMachines = isHostReady && lab.state.complete;
  return [...diagnoseOverdueFaults(lab), ...(canReachMachines ? await diagnoseMachines(lab) : [])];
}

/**
 * Returns a warning for each overdue fault. An injected fault can have a scheduled end time. The
 * fault is overdue if the lab's state file still lists it as active after that time.
 */
const diagnoseOverdueFaults = ({ state }: Lab): DoctorResult[] =>
  findOverdueFaults(state, new Date()).map(({ kind, machine, until }) =>
    toWarning(state.name, machine, {
      id: `fault-${kind}-${machine}`,
      found: `the injected fault "${kind}" is still listed as active, but it should have ended at ${until === null ? '' : formatTimeOfDay(until)}`,
      needed: 'the fault must be reverted',
      explanation:
        'The fault is still recorded as active. You can safely revert the fault, even if it has already ended.',
      commands: [`fault --undo ${kind} ${machine}`],
    }),
  );

const createDaemonResult = (labName: string): DoctorResult =>
  toWarning(labName, 'Virtual switch and fence device', {
    id: 'daemon',
    found: "the lab's daemon is not running",
    needed: 'the daemon must serve the virtual switch and the fence device',
    explanation: 'To restart the daemon, run any halab command that uses the cluster.',
    commands: ['up'],
  });

/**
 * Queries the power state and health of each VM once, and returns the problems found with the
 * virtual switch, the VMs and the cluster. The VMs of a lab for incidents are not contacted.
 */
async function diagnoseMachines(lab: Lab): Promise<DoctorResult[]> {
  const shell = createSshShell(lab, runLocally);
  const engine = createEngine(lab, runLocally);
  const daemonResults = engine.isPrepared() ? [] : [createDaemonResult(lab.state.name)];
  const facts = { labName: lab.state.name, machines: lab.machines };
  if (runsIncidents(lab.state))
    return [
      ...daemonResults,
      ...diagnoseIncidentLab({ ...facts, power: await engine.getStates() }),
    ];
  const [power, state, vitals] = await Promise.all([
    engine.getStates(),
    observe(shell, lab.machines),
    readVitals(shell, lab.machines),
  ]);
  return [
    ...daemonResults,
    ...diagnoseLabFacts({ ...facts, power, state, vitals }),
    ...(await diagnoseFailover(lab, shell, state)),
  ];
}
