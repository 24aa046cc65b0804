import { getReachableMachines } from '../../checks/machines.ts';
import type { ClusterState, ReachableMachine } from '../../cluster/state.ts';
import type { PowerState } from '../../lab/engine/engine.ts';
import { createManualFix, type DoctorResult } from '../../lab/host/doctor-result.ts';
import type { Machine } from '../../lab/state/machine.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { incidentCommand } from '../lab/incident-lab.ts';
import { buildLinkViews } from '../live/links.ts';
import type { UnreadableVitals, Vitals } from './vitals.ts';

/** The facts about a lab that `diagnoseLabFacts` examines. */
export interface LabFacts {
  readonly labName: string;
  readonly machines: readonly Machine[];
  readonly power: Readonly<Record<string, PowerState>>;
  readonly state: ClusterState;
  /** The vitals by machine name. Unreachable machines have no entry. */
  readonly vitals: Readonly<Record<string, Vitals | UnreadableVitals>>;
}

/** Services start to fail when the root filesystem has less free space than this. */
const MIN_FREE_MIB = 50;

/** The tolerated clock offset. Emulation alone causes a drift of a few seconds. */
const MAX_CLOCK_OFFSET_SECONDS = 5;

/** A problem of a machine or of the cluster, with advice. `DoctorResult` describes the fields. */
interface Problem extends Pick<DoctorResult, 'id' | 'found' | 'needed'> {
  readonly explanation: string;
  /** The arguments of each halab command to suggest, such as "fault --undo". */
  readonly commands: readonly string[];
}

/** Turns a problem into a warning whose commands apply to the given lab. */
export const toWarning = (
  labName: string,
  title: string,
  { id, found, needed, explanation, commands }: Problem,
): DoctorResult => ({
  id,
  title,
  status: 'warning',
  found,
  needed,
  fix: createManualFix(explanation, ...commands.map((args) => halabCommand(labName, args))),
});

/**
 * Examines the collected facts about a lab's machines and cluster. Returns one warning, with a
 * suggested fix, for each problem. Returns a single "ok" result if there are no problems.
 */
export function diagnoseLabFacts(facts: LabFacts): DoctorResult[] {
  const { labName, machines, state } = facts;
  const warnings = [
    ...machines.flatMap((machine) =>
      [...findMachineProblems(machine, facts)].map((problem) =>
        toWarning(labName, machine.name, problem),
      ),
    ),
    ...[...findClusterProblems(state)].map((problem) => toWarning(labName, 'Cluster', problem)),
  ];
  if (warnings.length > 0) return warnings;
  const hasPacemaker = getReachableMachines(state).some(({ pacemaker }) => pacemaker !== null);
  const found = `all machines are running and reachable${hasPacemaker ? ', and no cluster resource is blocked' : ''}`;
  return [{ id: 'lab', title: 'The lab', status: 'ok', found, needed: '', fix: null }];
}

/**
 * Reports only the machines of a lab for incidents that are not running. Any other result could
 * reveal the cause of the incident.
 */
export function diagnoseIncidentLab({
  labName,
  machines,
  power,
}: Pick<LabFacts, 'labName' | 'machines' | 'power'>): DoctorResult[] {
  const recreate = createManualFix(
    'Start a new incident, which creates all VMs again.',
    incidentCommand(labName, 'start'),
  );
  const warnings = machines.flatMap(({ name }) => {
    const powerState = power[name] ?? 'absent';
    if (powerState === 'running') return [];
    const warning = toWarning(labName, name, powerProblems[powerState]);
    return powerState === 'absent' ? { ...warning, fix: recreate } : warning;
  });
  const found = 'halab skips this diagnosis, because it could reveal the cause of an incident';
  return [
    ...warnings,
    { id: 'cluster-skipped', title: 'Cluster', status: 'unknown', found, needed: '', fix: null },
  ];
}

const powerProblems: Readonly<Record<Exclude<PowerState, 'running'>, Problem>> = {
  absent: {
    id: 'absent',
    found: 'the VM does not exist',
    needed: 'the VM must exist',
    explanation:
      'Create the VM again; its old data is lost. To return all machines to the start of your lesson, reset the lab.',
    commands: ['up', 'reset'],
  },
  off: {
    id: 'off',
    found: 'powered off',
    needed: 'the machine must be running',
    explanation: 'Start the machine.',
    commands: ['up'],
  },
  paused: {
    id: 'paused',
    found: 'paused',
    needed: 'the machine must be running',
    explanation:
      'If you paused the machine by injecting a fault, revert the fault. Otherwise resume the machine.',
    commands: ['fault --undo', 'up'],
  },
};

function* findMachineProblems(machine: Machine, facts: LabFacts): Generator<Problem> {
  const { name } = machine;
  const power = facts.power[name] ?? 'absent';
  const observed = facts.state.machines[name];
  const vitals = facts.vitals[name];
  if (power !== 'running') yield powerProblems[power];
  else if (observed?.reachable !== true)
    yield {
      id: 'unreachable',
      found: `running but unreachable: ${observed?.reason ?? 'it was not queried'}`,
      needed: 'the machine must be reachable over SSH',
      explanation:
        'If the machine is booting, wait a minute. If it stays unreachable, reset the lab to the start of the lesson.',
      commands: ['up', 'reset'],
    };
  else {
    if (vitals !== undefined) yield* findVitalsProblems(name, vitals);
    yield* findGuestProblems(observed);
  }
  for (const { device, network, state } of buildLinkViews(machine, observed, []))
    if (state === 'down')
      yield {
        id: 'link',
        found: `${device}, a link to the network "${network}", is down`,
        needed: 'the link must be up',
        explanation:
          'If an injected fault unplugged the cable, revert the fault. Otherwise bring the interface up.',
        commands: ['fault --undo', `shell ${name} -- sudo ip link set ${device} up`],
      };
}

function* findVitalsProblems(name: string, vitals: Vitals | UnreadableVitals): Generator<Problem> {
  if ('unreadable' in vitals) {
    yield {
      id: 'vitals',
      found: `halab could not read the free disk space and the package list of this machine (${vitals.unreadable})`,
      needed: 'the machine must be able to run commands',
      explanation:
        'Read the latest kernel messages to find the cause. If you cannot fix the machine, reset the lab to the start of the lesson.',
      commands: [`shell ${name} -- sudo dmesg`, 'reset'],
    };
    return;
  }
  if (vitals.freeMiB < MIN_FREE_MIB)
    yield {
      id: 'disk',
      found: `the VM's disk is almost full: only ${vitals.freeMiB} MiB are free`,
      needed: `the VM must have at least ${MIN_FREE_MIB} MiB of free disk space`,
      explanation:
        'If an injected fault filled the disk, revert the fault. Otherwise find the files that use the space, or reset the lab to the start of the lesson.',
      commands: ['fault --undo', `shell ${name} -- sudo du -xhd2 / | sort -h | tail`, 'reset'],
    };
  if (vitals.missingPackages.length > 0)
    yield {
      id: 'packages',
      found: `missing packages: ${vitals.missingPackages.join(', ')}`,
      needed: 'the VM must have all its original packages installed',
      explanation:
        'The packages cannot be reinstalled, because the VMs have no internet access. Reset the lab to the start of the lesson.',
      commands: ['reset'],
    };
}

function* findGuestProblems(machine: ReachableMachine): Generator<Problem> {
  const { name, clockOffsetMs, corosyncConf, problems, units } = machine;
  const offsetSeconds = Math.round(clockOffsetMs / 1000);
  if (Math.abs(offsetSeconds) > MAX_CLOCK_OFFSET_SECONDS)
    yield {
      id: 'clock',
      found: `the VM's clock is ${Math.abs(offsetSeconds)} s ${offsetSeconds < 0 ? 'behind' : 'ahead of'} the host's clock`,
      needed: `the VM's clock must be within ${MAX_CLOCK_OFFSET_SECONDS} s of the host's clock`,
      explanation:
        "Correct the VM's clock. A wrong clock makes the logs of different machines hard to compare.",
      commands: [`shell ${name} -- sudo date --set=@$(date +%s)`],
    };
  const parseProblem = problems.find(({ part }) => part === 'corosyncConf');
  const defect =
    parseProblem === undefined
      ? (corosyncConf?.rejection ?? corosyncConf?.defect)
      : `corosync.conf cannot be read: ${parseProblem.message}`;
  if (defect != null)
    yield {
      id: 'corosync-conf',
      found: defect,
      needed: 'corosync.conf must be valid',
      explanation: 'Fix corosync.conf, or reset the lab to the start of the lesson.',
      commands: [`shell ${name} -- sudo corosync -t`, 'reset'],
    };
  for (const [unit, { active }] of Object.entries(units))
    if (active === 'failed')
      yield {
        id: 'unit',
        found: `${unit} has failed`,
        needed: 'the service must be running or cleanly stopped',
        explanation: "Read the service's log to find the cause.",
        commands: [`shell ${name} -- sudo journalctl -u ${unit} -n 30`],
      };
}

/**
 * Finds each cluster-wide problem: differing corosync.conf files, no quorum, unclean nodes and
 * blocked resources. Pacemaker's status is taken from a node with quorum, if there is one, because
 * a node without quorum considers the healthy majority unclean.
 */
function* findClusterProblems(state: ClusterState): Generator<Problem> {
  const nodes = getReachableMachines(state);
  const hashes = new Set(nodes.flatMap(({ corosyncConf }) => corosyncConf?.sha256 ?? []));
  if (hashes.size > 1)
    yield {
      id: 'corosync-conf-differs',
      found: 'corosync.conf differs between the nodes',
      needed: 'corosync.conf must be the same on all nodes',
      explanation:
        'Compare corosync.conf on the nodes, and copy the correct version to all of them.',
      commands: nodes
        .filter(({ corosyncConf }) => corosyncConf !== null)
        .map(({ name }) => `shell ${name} -- cat /etc/corosync/corosync.conf`),
    };
  for (const { name } of nodes.filter(({ pacemaker }) => pacemaker?.quorate === false))
    yield {
      id: 'quorum',
      found: `${name} has no quorum, so it is not allowed to start resources`,
      needed: 'the node must have quorum (a majority of the votes in the cluster)',
      explanation: 'Start the cluster on every node, or repair the links between the nodes.',
      commands: ['status', `shell ${name} -- sudo corosync-quorumtool`],
    };
  const reporter =
    nodes.find(({ pacemaker }) => pacemaker?.quorate) ??
    nodes.find(({ pacemaker }) => pacemaker !== null);
  if (reporter?.pacemaker == null) return;
  const { pacemaker, name } = reporter;
  for (const node of pacemaker.nodes.filter(({ unclean }) => unclean))
    yield {
      id: 'unclean',
      found: `${node.name} is UNCLEAN: its state is unknown and it has not been fenced`,
      needed: 'the cluster must know whether the node is up or down',
      explanation:
        "The cluster cannot move this node's resources until it knows the node's state. Start the node, or use stonith_admin to confirm that the node is powered off.",
      commands: ['up', `shell ${name} -- sudo stonith_admin --confirm ${node.name}`],
    };
  for (const resource of pacemaker.resources.filter(({ blocked }) => blocked))
    yield {
      id: 'blocked',
      found: `${resource.id} is blocked: Pacemaker will not start or stop this resource`,
      needed: 'the cluster must be able to start and stop the resource',
      explanation: pacemaker.failures.some(
        (failure) => failure.resource === resource.id && failure.operation === 'stop',
      )
        ? "The resource's stop operation failed. Stop the resource by hand, then clean up the failure."
        : 'Run crm_mon to see why the resource is blocked. Either an operation failed (on-fail=block), or the resource is active on several nodes (multiple-active=block). Fix the cause, then clean up the failure.',
      commands: [
        `shell ${name} -- sudo crm_mon -1`,
        `shell ${name} -- sudo crm_resource --cleanup --resource ${resource.id}`,
      ],
    };
}
