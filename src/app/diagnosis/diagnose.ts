import type { ClusterState, ReachableMachine } from '../../cluster/state.ts';
import type { PowerState } from '../../lab/engine/engine.ts';
import type { DoctorResult } from '../../lab/host/doctor-result.ts';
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

/**
 * Examines the collected facts about a lab's machines and cluster. Returns one warning, with a
 * suggested fix, for each problem. Returns a single "ok" result if there are no problems.
 */
export function diagnoseLabFacts(facts: LabFacts): DoctorResult[] {
  const machineProblems = facts.machines.flatMap((machine) => [
    ...diagnoseMachine(machine.name, facts),
    ...diagnoseLinks(machine, facts),
  ]);
  const hasPacemaker = Object.values(facts.state.machines).some(
    (machine) => machine.reachable && machine.pacemaker !== null,
  );
  const problems = [...machineProblems, ...diagnoseCluster(facts)];
  return problems.length > 0
    ? problems
    : [
        {
          id: 'lab',
          title: 'The lab',
          status: 'ok',
          found: `all machines are running and reachable${hasPacemaker ? ', and no cluster resource is blocked' : ''}`,
          needed: '',
          fix: null,
        },
      ];
}

function createWarning(
  id: string,
  title: string,
  found: string,
  needed: string,
  explanation: string,
  ...commands: string[]
): DoctorResult {
  return {
    id,
    title,
    status: 'warning',
    found,
    needed,
    fix: { explanation, packages: [], commands },
  };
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
  const problems = machines.flatMap(({ name }) => {
    const powerState = power[name] ?? 'absent';
    if (powerState !== 'absent') return diagnosePower(labName, name, powerState);
    return createWarning(
      'absent',
      name,
      'the VM does not exist',
      'the VM must exist',
      'Start a new incident, which creates all VMs again.',
      incidentCommand(labName, 'start'),
    );
  });
  const found = 'halab skips this diagnosis, because it could reveal the cause of an incident';
  return [
    ...problems,
    { id: 'cluster-skipped', title: 'Cluster', status: 'unknown', found, needed: '', fix: null },
  ];
}

function diagnosePower(labName: string, name: string, powerState: PowerState): DoctorResult[] {
  if (powerState === 'absent')
    return [
      createWarning(
        'absent',
        name,
        'the VM does not exist',
        'the VM must exist',
        'Create the VM again; its old data is lost. To return all machines to the start of your lesson, reset the lab.',
        halabCommand(labName, 'up'),
        halabCommand(labName, 'reset'),
      ),
    ];
  if (powerState === 'off')
    return [
      createWarning(
        'off',
        name,
        'powered off',
        'the machine must be running',
        'Start the machine.',
        halabCommand(labName, 'up'),
      ),
    ];
  if (powerState === 'paused')
    return [
      createWarning(
        'paused',
        name,
        'paused',
        'the machine must be running',
        'If you paused the machine by injecting a fault, revert the fault. Otherwise resume the machine.',
        halabCommand(labName, 'fault --undo'),
        halabCommand(labName, 'up'),
      ),
    ];
  return [];
}

function diagnoseMachine(
  name: string,
  { labName, power, state, vitals }: LabFacts,
): DoctorResult[] {
  const powerProblems = diagnosePower(labName, name, power[name] ?? 'absent');
  if (powerProblems.length > 0) return powerProblems;
  const machine = state.machines[name];
  if (machine?.reachable !== true)
    return [
      createWarning(
        'unreachable',
        name,
        `running but unreachable: ${machine?.reason ?? 'it was not queried'}`,
        'the machine must be reachable over SSH',
        'If the machine is booting, wait a minute. If it stays unreachable, reset the lab to the start of the lesson.',
        halabCommand(labName, 'up'),
        halabCommand(labName, 'reset'),
      ),
    ];
  return diagnoseGuest(labName, machine, vitals[name]);
}

const diagnoseLinks = (machine: Machine, { labName, state }: LabFacts): DoctorResult[] =>
  buildLinkViews(machine, state.machines[machine.name], [])
    .filter((link) => link.state === 'down')
    .map(({ device, network }) =>
      createWarning(
        'link',
        machine.name,
        `${device}, a link to the network "${network}", is down`,
        'the link must be up',
        'If an injected fault unplugged the cable, revert the fault. Otherwise bring the interface up.',
        halabCommand(labName, 'fault --undo'),
        halabCommand(labName, `shell ${machine.name} -- sudo ip link set ${device} up`),
      ),
    );

function diagnoseGuest(
  labName: string,
  machine: ReachableMachine,
  vitals: Vitals | UnreadableVitals | undefined,
): DoctorResult[] {
  const isUnreadable = vitals !== undefined && 'unreadable' in vitals;
  return [
    ...(isUnreadable ? [reportUnreadableVitals(labName, machine, vitals)] : []),
    ...(isUnreadable || vitals === undefined
      ? []
      : [checkFreeSpace(labName, machine, vitals), checkPackages(labName, machine, vitals)]),
    checkClock(labName, machine),
    checkCorosyncConf(labName, machine),
    ...checkUnits(labName, machine),
  ].filter((result) => result !== null);
}

const reportUnreadableVitals = (
  labName: string,
  { name }: ReachableMachine,
  { unreadable }: UnreadableVitals,
): DoctorResult =>
  createWarning(
    'vitals',
    name,
    `halab could not read the free disk space and the package list of this machine (${unreadable})`,
    'the machine must be able to run commands',
    'Read the latest kernel messages to find the cause. If you cannot fix the machine, reset the lab to the start of the lesson.',
    halabCommand(labName, `shell ${name} -- sudo dmesg`),
    halabCommand(labName, 'reset'),
  );

function checkFreeSpace(
  labName: string,
  { name }: ReachableMachine,
  { freeMiB }: Vitals,
): DoctorResult | null {
  if (freeMiB >= MIN_FREE_MIB) return null;
  return createWarning(
    'disk',
    name,
    `the VM's disk is almost full: only ${freeMiB} MiB are free`,
    `the VM must have at least ${MIN_FREE_MIB} MiB of free disk space`,
    'If an injected fault filled the disk, revert the fault. Otherwise find the files that use the space, or reset the lab to the start of the lesson.',
    halabCommand(labName, 'fault --undo'),
    halabCommand(labName, `shell ${name} -- sudo du -xhd2 / | sort -h | tail`),
    halabCommand(labName, 'reset'),
  );
}

function checkPackages(
  labName: string,
  { name }: ReachableMachine,
  { missingPackages }: Vitals,
): DoctorResult | null {
  if (missingPackages.length === 0) return null;
  return createWarning(
    'packages',
    name,
    `missing packages: ${missingPackages.join(', ')}`,
    'the VM must have all its original packages installed',
    'The packages cannot be reinstalled, because the VMs have no internet access. Reset the lab to the start of the lesson.',
    halabCommand(labName, 'reset'),
  );
}

function checkClock(
  labName: string,
  { name, clockOffsetMs }: ReachableMachine,
): DoctorResult | null {
  const offsetSeconds = Math.round(clockOffsetMs / 1000);
  if (Math.abs(offsetSeconds) <= MAX_CLOCK_OFFSET_SECONDS) return null;
  return createWarning(
    'clock',
    name,
    `the VM's clock is ${Math.abs(offsetSeconds)} s ${offsetSeconds < 0 ? 'behind' : 'ahead of'} the host's clock`,
    `the VM's clock must be within ${MAX_CLOCK_OFFSET_SECONDS} s of the host's clock`,
    "Correct the VM's clock. A wrong clock makes the logs of different machines hard to compare.",
    halabCommand(labName, `shell ${name} -- sudo date --set=@$(date +%s)`),
  );
}

function checkCorosyncConf(
  labName: string,
  { name, corosyncConf, problems }: ReachableMachine,
): DoctorResult | null {
  const parseProblem = problems.find(({ part }) => part === 'corosyncConf');
  const defect =
    parseProblem === undefined
      ? (corosyncConf?.rejection ?? corosyncConf?.defect)
      : `corosync.conf cannot be read: ${parseProblem.message}`;
  if (defect == null) return null;
  return createWarning(
    'corosync-conf',
    name,
    defect,
    'corosync.conf must be valid',
    'Fix corosync.conf, or reset the lab to the start of the lesson.',
    halabCommand(labName, `shell ${name} -- sudo corosync -t`),
    halabCommand(labName, 'reset'),
  );
}

const checkUnits = (labName: string, { name, units }: ReachableMachine): DoctorResult[] =>
  Object.entries(units)
    .filter(([, { active }]) => active === 'failed')
    .map(([unit]) =>
      createWarning(
        'unit',
        name,
        `${unit} has failed`,
        'the service must be running or cleanly stopped',
        "Read the service's log to find the cause.",
        halabCommand(labName, `shell ${name} -- sudo journalctl -u ${unit} -n 30`),
      ),
    );

/**
 * Returns a warning for each cluster-wide problem: differing corosync.conf files, no quorum,
 * unclean nodes and blocked resources. Pacemaker's status is taken from a node with quorum, if there
 * is one, because a node without quorum considers the healthy majority unclean.
 */
function diagnoseCluster({ labName, state }: LabFacts): DoctorResult[] {
  const nodes = Object.values(state.machines).filter((machine) => machine.reachable);
  const results: DoctorResult[] = [];
  const hashes = new Set(nodes.flatMap(({ corosyncConf }) => corosyncConf?.sha256 ?? []));
  if (hashes.size > 1) {
    results.push(
      createWarning(
        'corosync-conf-differs',
        'Cluster',
        'corosync.conf differs between the nodes',
        'corosync.conf must be the same on all nodes',
        'Compare corosync.conf on the nodes, and copy the correct version to all of them.',
        ...nodes
          .filter(({ corosyncConf }) => corosyncConf !== null)
          .map(({ name }) =>
            halabCommand(labName, `shell ${name} -- cat /etc/corosync/corosync.conf`),
          ),
      ),
    );
  }
  for (const { name } of nodes.filter(({ pacemaker }) => pacemaker?.quorate === false)) {
    results.push(
      createWarning(
        'quorum',
        'Cluster',
        `${name} has no quorum, so it is not allowed to start resources`,
        'the node must have quorum (a majority of the votes in the cluster)',
        'Start the cluster on every node, or repair the links between the nodes.',
        halabCommand(labName, 'status'),
        halabCommand(labName, `shell ${name} -- sudo corosync-quorumtool`),
      ),
    );
  }
  const reporter =
    nodes.find(({ pacemaker }) => pacemaker?.quorate) ??
    nodes.find(({ pacemaker }) => pacemaker !== null);
  if (reporter?.pacemaker == null) return results;
  const { pacemaker, name } = reporter;
  for (const node of pacemaker.nodes.filter(({ unclean }) => unclean)) {
    results.push(
      createWarning(
        'unclean',
        'Cluster',
        `${node.name} is UNCLEAN: its state is unknown and it has not been fenced`,
        'the cluster must know whether the node is up or down',
        "The cluster cannot move this node's resources until it knows the node's state. Start the node, or use stonith_admin to confirm that the node is powered off.",
        halabCommand(labName, 'up'),
        halabCommand(labName, `shell ${name} -- sudo stonith_admin --confirm ${node.name}`),
      ),
    );
  }
  for (const resource of pacemaker.resources.filter(({ blocked }) => blocked)) {
    results.push(
      createWarning(
        'blocked',
        'Cluster',
        `${resource.id} is blocked: Pacemaker will not start or stop this resource`,
        'the cluster must be able to start and stop the resource',
        pacemaker.failures.some(
          (failure) => failure.resource === resource.id && failure.operation === 'stop',
        )
          ? "The resource's stop operation failed. Stop the resource by hand, then clean up the failure."
          : 'Run crm_mon to see why the resource is blocked. Either an operation failed (on-fail=block), or the resource is active on several nodes (multiple-active=block). Fix the cause, then clean up the failure.',
        halabCommand(labName, `shell ${name} -- sudo crm_mon -1`),
        halabCommand(
          labName,
          `shell ${name} -- sudo crm_resource --cleanup --resource ${resource.id}`,
        ),
      ),
    );
  }
  return results;
}
