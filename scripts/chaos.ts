// Chaos test: injects random faults into a temporary lab, kills halab at random moments, and audits
// the cluster after every step. Stops at the first failed audit and writes a report.
//
//   node scripts/chaos.ts [--seed N] [--minutes M] [--plan PLAN] [--fencing]
//     [--clone] [--keep]
//
// The same seed makes the same choices, but their effects depend on timing. PLAN is one of:
//   random   random steps for --minutes (default)
//   resets   20 resets, ten of them during a failover
//   kills    20 times `kill -9` during up, reset or drill
//   race     20 unplugged links, ten with a fencing delay; reports which node was fenced
//
// --fencing configures the fence device as in the fencing lesson; `race` needs it. --keep keeps the
// lab afterwards, and reuses a lab that --lab names. --clone clones the lab from an image, and adds
// resets to that image. A second clone idles next to it, and must be unchanged at the end.

import { spawn } from 'node:child_process';
import { rmSync } from 'node:fs';
import { basename, join } from 'node:path';
import { setTimeout as sleep } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { openSession } from '../src/app/saved-work/open.ts';
import { runSolution } from '../src/app/tasks/solve.ts';
import { getBusyReason } from '../src/cluster/idle.ts';
import { observe } from '../src/cluster/observe.ts';
import type { MachineState } from '../src/cluster/state.ts';
import { getLesson } from '../src/course/progress/pick.ts';
import { createEngine } from '../src/lab/engine/create-engine.ts';
import { formatFenceEvent } from '../src/lab/engine/engine.ts';
import { listSockets } from '../src/lab/engine/files.ts';
import { findQemuPids } from '../src/lab/engine/processes.ts';
import { listImageFiles } from '../src/lab/image/manifest.ts';
import { readLabImage } from '../src/lab/image/store.ts';
import { createSshShell, isConnected } from '../src/lab/ssh/ssh.ts';
import { type Lab, labExists, readLab } from '../src/lab/state/lab.ts';
import { faultNames, getFaultKind } from '../src/trial/faults/kinds/index.ts';
import { readCommandLine } from '../src/util/command-line.ts';
import { hashFile } from '../src/util/hash-file.ts';
import { listUserPids } from '../src/util/linux-processes.ts';
import { runLocally } from '../src/util/local-runner.ts';
import { mainScript } from '../src/util/paths.ts';
import { waitFor } from '../src/util/wait.ts';
import { log } from '../test/e2e/log.ts';
import { auditCluster } from './audit/audit.ts';
import { findUnexplainedFencing } from './audit/fencing.ts';
import { assertLabNamed, assertLabNamesFree } from './protect-labs.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: String(Date.now() % 100_000) },
    minutes: { type: 'string', default: '10' },
    plan: { type: 'string', default: 'random' },
    lab: { type: 'string', default: 'chaos' },
    fencing: { type: 'boolean', default: false },
    clone: { type: 'boolean', default: false },
    keep: { type: 'boolean', default: false },
  },
});
const seed = Number(values.seed);

/** State of the Mulberry32 generator. Math.random() cannot be seeded. */
let state = seed >>> 0;
function random() {
  state = (state + 0x6d2b79f5) >>> 0;
  let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
  mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
  return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
}
const randomBetween = (low: number, high: number) => low + random() * (high - low);
const pickRandom = <T>(list: readonly T[]): T => list[Math.floor(random() * list.length)] as T;

/**
 * Runs halab, and sends SIGKILL after `killAfterSeconds` if it is still running.
 * @returns The exit code, or 'killed'.
 * @throws ChaosFailure if the exit code is not one of `allowed`.
 */
async function halab(
  args: readonly string[],
  {
    killAfterSeconds,
    allowed = [0],
    lab = values.lab,
  }: { lab?: string; killAfterSeconds?: number; allowed?: (number | null)[] } = {},
) {
  const child = spawn(process.execPath, [mainScript, '--lab', lab, '--yes', ...args], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (data) => {
      output += data;
    });
  let killed = false;
  const timer =
    killAfterSeconds === undefined
      ? undefined
      : setTimeout(() => {
          killed = child.kill('SIGKILL');
        }, killAfterSeconds * 1000);
  // Do not wait for 'close': SSH ControlMaster processes outlive halab and may hold its pipes.
  const code = await new Promise<number | null>((resolve) => child.once('exit', resolve));
  clearTimeout(timer);
  if (killed && code === null) return 'killed';
  if (!allowed.includes(code))
    throw new ChaosFailure(
      `halab ${args.join(' ')} exited with code ${code}:\n${output.slice(-1500)}`,
    );
  return code;
}

class ChaosFailure extends Error {}

/** Lists core dumps, one per line. */
const coreFilesScript =
  'find /var/lib/pacemaker/cores /var/lib/corosync /var/crash -type f -name "*core*" 2>/dev/null; true';

const baseCheckpoint = 'chaos-base';
const nodes = ['node1', 'node2'];
/** These faults need a parameter or DRBD, or defeat the fencing that the chaos test relies on. */
const omittedKinds = [
  'stop-service',
  'block-port',
  'detach-disk',
  'fail-disk',
  'fail-bmc',
  'shoot-out',
];
const kinds = faultNames.filter((kind) => !omittedKinds.includes(kind));

/**
 * Faults that partition the cluster, so that either node may be fenced. After any other fault, only
 * the affected node may be fenced.
 */
const partitioningFaults = [
  'unplug',
  'block',
  'block-in',
  'block-out',
  'partition',
  'loss',
  'delay',
];

interface Step {
  readonly title: string;
  /** The nodes that may be fenced because of this step. */
  readonly endangers?: readonly string[];
  /** Whether the step restores a checkpoint. */
  readonly restores?: boolean;
  /** When the step removed the reason for fencing, in epoch ms, if that was before its end. */
  faultEndedAtMs?: number;
  /** Whether the step killed halab before it finished. */
  hasKilled?: boolean;
  /** Returns a short description of what happened. */
  run(): Promise<string>;
}

const getPacemakerView = (machine: MachineState | undefined) =>
  machine?.reachable ? machine.pacemaker : null;

/** The steps of the random plan, with their relative frequencies. */
const steps = [
  { weight: 5, make: createFaultStep },
  {
    weight: 2,
    make: () => createKillStep('a reset', ['checkpoint', 'restore', baseCheckpoint], 8),
  },
  { weight: 1, make: () => createKillStep('up', ['up'], 4) },
  { weight: 2, make: createKillDrillStep },
  {
    weight: 1,
    make: () => createKillStep('a check', ['check', 'vip', '--lesson', 'virtual-ip'], 8),
  },
  {
    weight: 1,
    make: () => createKillStep('a checkpoint', ['checkpoint', 'save', 'chaos-more'], 6),
  },
  { weight: 1, make: createPowerStep },
  { weight: 1, make: createDaemonStep },
  { weight: 1, make: createQemuStep },
  { weight: 1, make: createSocketStep },
  { weight: values.clone ? 2 : 0, make: createImageResetStep },
];

function createFaultStep(): Step {
  const kind = pickRandom(kinds);
  const node = pickRandom(nodes);
  const waitSeconds = randomBetween(0, 25);
  const expires = getFaultKind(kind).durationSeconds !== null && random() < 0.3;
  return {
    title: `fault ${kind} on ${node}, reverted ${expires ? 'by its timer' : `after ${waitSeconds.toFixed(0)} s`}`,
    endangers: partitioningFaults.includes(kind) ? nodes : [node],
    async run() {
      const time =
        getFaultKind(kind).durationSeconds === null ? [] : ['--for', expires ? '20' : '60'];
      const code = await halab(['fault', kind, node, '--no-watch', ...time], { allowed: [0, 2] });
      if (code === 2) return 'not applicable in this state';
      await sleep((expires ? 25 : waitSeconds) * 1000);
      await halab(['fault', '--undo']);
      return 'reverted';
    },
  };
}

function createKillStep(title: string, args: string[], maxSeconds: number): Step {
  const afterSeconds = randomBetween(0.2, maxSeconds);
  return {
    title: `${title}, killed after ${afterSeconds.toFixed(1)} s`,
    async run() {
      const code = await halab(args, { killAfterSeconds: afterSeconds, allowed: [0, 1, 2] });
      // The next command must recover from the interruption.
      await halab(['up']);
      this.hasKilled = code === 'killed';
      return this.hasKilled ? 'killed and recovered' : 'finished before the kill';
    },
  };
}

/** Kills a reset to the lab's image, and then returns to the baseline cluster. */
function createImageResetStep(): Step {
  const step = createKillStep('a reset to the image', ['reset', 'virtual-ip'], 10);
  return {
    title: step.title,
    restores: true,
    async run() {
      const outcome = await step.run();
      await halab(['checkpoint', 'restore', baseCheckpoint]);
      return outcome;
    },
  };
}

function createKillDrillStep(): Step {
  const args = ['drill', 'power-cut', '--lesson', 'virtual-ip'];
  return { ...createKillStep('a drill', args, 40), endangers: nodes };
}

function createPowerStep(): Step {
  const node = pickRandom(nodes);
  return {
    title: `both nodes powered off, ${node} first`,
    endangers: nodes,
    async run() {
      await halab(['fault', 'power-off', node, '--no-watch']);
      const other = node === 'node1' ? 'node2' : 'node1';
      await halab(['fault', 'power-off', other, '--no-watch']);
      await halab(['fault', '--undo']);
      return 'reverted';
    },
  };
}

function createDaemonStep(): Step {
  const signal = pickRandom(['SIGKILL', 'SIGSTOP']);
  const waitSeconds = randomBetween(0, 20);
  return {
    title: `${signal} to the lab daemon, restarted after ${waitSeconds.toFixed(0)} s`,
    endangers: nodes,
    async run() {
      for (const pid of findDaemons(readLab(values.lab))) process.kill(pid, signal);
      await sleep(waitSeconds * 1000);
      // Any command that opens the lab restarts the daemon.
      await halab(['check', 'vip', '--lesson', 'virtual-ip', '--now'], { allowed: [0, 1] });
      return 'restarted';
    },
  };
}

function createQemuStep(): Step {
  const node = pickRandom(nodes);
  const signal = pickRandom(['SIGKILL', 'SIGSTOP']);
  return createDamageStep(`${signal} to the QEMU of ${node}`, node, () => {
    for (const pid of findQemuPids(readLab(values.lab), node)) process.kill(pid, signal);
  });
}

function createSocketStep(): Step {
  const node = pickRandom(nodes);
  const socket = pickRandom(listSockets(readLab(values.lab), node));
  return createDamageStep(`the socket ${basename(socket)} deleted`, node, () => rmSync(socket));
}

/** Damages a node from the host without halab's knowledge. `halab up` must repair the damage. */
function createDamageStep(title: string, node: string, damage: () => void): Step {
  const waitSeconds = randomBetween(0, 20);
  return {
    title: `${title}, up after ${waitSeconds.toFixed(0)} s`,
    endangers: [node],
    async run() {
      damage();
      await sleep(waitSeconds * 1000);
      await halab(['up']);
      // Only the fencing lesson makes the cluster start at boot.
      if (!values.fencing) await halab(['shell', node, '--', 'sudo systemctl start pacemaker']);
      return 'recovered';
    },
  };
}

/**
 * Waits until the cluster is idle and passes all audits twice in a row.
 * @throws ChaosFailure with the remaining problems after four minutes.
 */
async function auditAll() {
  const lab = readLab(values.lab);
  const shell = createSshShell(lab, runLocally);
  let problems: string[] = [];
  let cleanPolls = 0;
  for (
    const until = Date.now() + 240_000;
    Date.now() < until && cleanPolls < 2;
    await sleep(1000)
  ) {
    const cluster = await observe(shell, lab.machines);
    const unreachable = Object.values(cluster.machines).filter((machine) => !machine.reachable);
    const cores = (
      await Promise.all(lab.machines.map(({ name }) => shell.runAsRoot(name, coreFilesScript)))
    ).flatMap(({ stdout }) => stdout.split('\n').filter((line) => line !== ''));
    const offline = nodes.filter(
      (node) =>
        !nodes.every((by) =>
          getPacemakerView(cluster.machines[by])?.nodes.some(
            ({ name, online }) => name === node && online,
          ),
        ),
    );
    const busyReason = getBusyReason(cluster);
    problems = [
      ...unreachable.map(({ name, reason }) => `${name} is unreachable: ${reason}.`),
      ...(offline.length > 0 ? [`Not online in every node's view: ${offline.join(', ')}.`] : []),
      ...auditCluster(cluster, lab.variables.device),
      ...cores.map((file) => `Found a core dump: ${file}`),
      ...(busyReason === null ? [] : [`The cluster does not become idle: ${busyReason}`]),
      ...auditProcesses(lab),
    ];
    cleanPolls = problems.length === 0 ? cleanPolls + 1 : 0;
  }
  if (problems.length > 0) throw new ChaosFailure(problems.join('\n'));
  const { activeFaults, pendingCheckpoint, savedWork } = readLab(values.lab).state;
  if (activeFaults.length > 0 || pendingCheckpoint !== null || savedWork.length > 0)
    throw new ChaosFailure(
      `The lab state still lists unfinished work: ${JSON.stringify({ activeFaults, pendingCheckpoint, savedWork })}`,
    );
}

/**
 * Polls both nodes for the virtual IP every two seconds, until the signal aborts.
 * @returns True if both held it at once, that is, node1 held it before and after node2 did.
 */
async function detectDualActive(signal: AbortSignal) {
  const lab = readLab(values.lab);
  const shell = createSshShell(lab, runLocally, { keepConnectionOnTimeout: true });
  const holdsVip = async (node: string) => {
    // halab reconnects as soon as a node is back. Repeated SSH handshakes would slow down its boot.
    if (!isConnected(lab, node)) return false;
    const { stdout } = await shell.runAsRoot(node, 'ip -brief address', {
      timeoutMs: 5000,
      signal,
    });
    return stdout.includes(` ${lab.variables.vip}/`);
  };
  const areBothActive = async () =>
    ((await holdsVip('node1')) && (await holdsVip('node2')) && (await holdsVip('node1'))) || null;
  return (await waitFor(areBothActive, { timeoutMs: Infinity, intervalMs: 2000, signal })) === true;
}

/** Lists the fence device's actions since the given time. */
const listFenceEventsSince = (sinceMs: number) =>
  createEngine(readLab(values.lab), runLocally)
    .getFenceEvents()
    .filter(({ at }) => Date.parse(at) >= sinceMs);

/**
 * Runs a step and then all audits.
 * @returns Descriptions of the step's outcome and of the fencing actions that happened meanwhile.
 * @throws ChaosFailure if an audit fails.
 */
async function runStep(step: Step) {
  const from = Date.now();
  const controller = new AbortController();
  // Without fencing, every partition makes both nodes active. And no connection may be opened to
  // VMs that are being restored.
  const isWatched = values.fencing && step.endangers !== undefined && !step.restores;
  const dualActive = isWatched && detectDualActive(controller.signal);
  let outcome: string;
  try {
    outcome = await step.run();
    await halab(['checkpoint', 'delete', 'chaos-more'], { allowed: [0, 2] });
    await auditAll();
  } finally {
    controller.abort();
  }
  const fenceEvents = listFenceEventsSince(from);
  const cause = { nodes: step.endangers ?? [], from, until: step.faultEndedAtMs ?? Date.now() };
  const problems = findUnexplainedFencing(fenceEvents, cause);
  if (await dualActive) problems.push('Both nodes held the virtual IP at the same time.');
  if (problems.length > 0) throw new ChaosFailure(problems.join('\n'));
  return [outcome, ...fenceEvents.map(formatFenceEvent)];
}

/** Lists this user's processes that have an argument containing the text. */
const findProcesses = (text: string) =>
  listUserPids().filter((pid) => readCommandLine(pid).some((arg) => arg.includes(text)));

/** Lists the PIDs of the lab's daemon processes. */
const findDaemons = (lab: Lab) => findProcesses(`${lab.runDir}/daemon.pid`);

/** Reports missing or surplus QEMU and daemon processes. */
function auditProcesses(lab: Lab) {
  const machines = findQemuPids(lab).length;
  const daemonCount = findDaemons(lab).length;
  return [
    ...(machines === lab.machines.length
      ? []
      : [`${machines} of ${lab.machines.length} VMs are running.`]),
    ...(daemonCount === 1 ? [] : [`${daemonCount} lab daemons are running.`]),
  ];
}

/** Builds the baseline cluster, a virtual IP with stickiness, and saves it as a checkpoint. */
async function buildBase() {
  await halab(values.clone && !labExists(values.lab) ? ['up', '--at', 'virtual-ip'] : ['up']);
  // Saves the new VMs as a checkpoint. Without one, the reset would recreate them.
  await halab(['learn']);
  await halab(['reset', 'virtual-ip']);
  for (const task of ['vip', 'stickiness']) {
    await halab(['solution', task, '--run', '--flavour', 'crmsh'], { allowed: [0, 2] });
    await halab(['check', task], { allowed: [0, 1, 2] });
  }
  if (values.fencing) await enableFencing();
  await auditAll();
  await halab(['checkpoint', 'delete', baseCheckpoint], { allowed: [0, 2] });
  await halab(['checkpoint', 'save', baseCheckpoint]);
}

/**
 * Solves the tasks of the fencing lesson. None of them needs the service of the earlier lessons.
 */
async function enableFencing() {
  const session = await openSession(values.lab, () => {});
  const { tasks } = getLesson(session.course, 'fencing');
  for (const task of tasks.filter(({ exercise }) => !exercise))
    await runSolution(session, task, 'crmsh');
  // In the lesson, the service has a higher priority than the fence device. A single IP address
  // would tie with it, and then neither node would be delayed.
  await halab(['shell', 'node1', '--', 'sudo crm_resource -r fence --meta -p priority -v 0']);
  // The first step may power off a node, so flush the configuration to disk.
  await Promise.all(nodes.map((node) => session.shell.runAsRoot(node, 'sync')));
}

/**
 * Partitions the cluster, so that both nodes try to fence. With a delay, the active node must win.
 */
function createRaceStep({ isDelayed }: { isDelayed: boolean }): Step {
  const unplugged = pickRandom(nodes);
  return {
    title: `${unplugged} unplugged, ${isDelayed ? 'with' : 'without'} a fencing delay`,
    endangers: nodes,
    restores: true,
    async run() {
      const active = await findActiveNode();
      if (!isDelayed)
        await halab(['shell', active, '--', 'sudo crm_attribute -n priority-fencing-delay -D']);
      const from = Date.now();
      await halab(['fault', 'unplug', unplugged, '--no-watch']);
      const controller = new AbortController();
      const dualActive = detectDualActive(controller.signal);
      await waitFor(async () => listFenceEventsSince(from)[0] ?? null, {
        timeoutMs: 90_000,
        intervalMs: 500,
      });
      // A second fencing action was either requested before the first took effect, or never.
      await sleep(8000);
      controller.abort();
      if (await dualActive)
        throw new ChaosFailure('Both nodes held the virtual IP at the same time.');
      const fenced = listFenceEventsSince(from).map(({ machine }) => machine);
      if (fenced.length === 0) throw new ChaosFailure('No node was fenced.');
      if (new Set(fenced).size > 1) throw new ChaosFailure('Both nodes were fenced.');
      if (isDelayed && fenced.includes(active))
        throw new ChaosFailure(`The active node ${active} was fenced.`);
      await halab(['checkpoint', 'restore', baseCheckpoint]);
      return fenced.includes(active) ? 'the active node was fenced' : 'the passive node was fenced';
    },
  };
}

/**
 * Resets the lab. With a `trigger`, the reset happens during the failover that the trigger causes.
 */
function createResetStep(trigger: string | null): Step {
  const waitSeconds = randomBetween(0.5, 15);
  return {
    title: trigger === null ? 'a reset' : `a reset ${waitSeconds.toFixed(1)} s after ${trigger}`,
    endangers: trigger === 'a power cut' ? nodes : [],
    restores: true,
    async run() {
      const active = await findActiveNode();
      if (trigger === 'a power cut') await halab(['fault', 'power-off', active, '--no-watch']);
      if (trigger === 'standby')
        await halab(['shell', active, '--', 'sudo', 'crm', '--wait', 'node', 'standby', active], {
          killAfterSeconds: waitSeconds,
        });
      else if (trigger !== null) await sleep(waitSeconds * 1000);
      const from = performance.now();
      // halab needs a moment to start and to stop the fence device.
      this.faultEndedAtMs = Date.now() + 2000;
      await halab(['checkpoint', 'restore', baseCheckpoint]);
      return `${((performance.now() - from) / 1000).toFixed(1)} s`;
    },
  };
}

/** Returns the node that runs the virtual IP. */
async function findActiveNode() {
  const lab = readLab(values.lab);
  const cluster = await observe(createSshShell(lab, runLocally), lab.machines);
  const resources = Object.values(cluster.machines).flatMap(
    (machine) => getPacemakerView(machine)?.resources ?? [],
  );
  const node = resources.find(({ nodes: on }) => on.length === 1)?.nodes[0];
  if (node === undefined)
    throw new ChaosFailure('The virtual IP is not running on exactly one node.');
  return node;
}

/** Kills `halab up` while it starts or creates the VMs, then checks that the next `up` recovers. */
function createUpStep({ recreatesLab }: { recreatesLab: boolean }): Step {
  const afterSeconds = randomBetween(0.5, recreatesLab ? 90 : 45);
  return {
    title: `up that ${recreatesLab ? 'creates' : 'starts'} the VMs, killed after ${afterSeconds.toFixed(1)} s`,
    async run() {
      await halab([recreatesLab ? 'destroy' : 'down'], { allowed: [0, 2] });
      const code = await halab(['up'], { killAfterSeconds: afterSeconds });
      if (recreatesLab) await buildBase();
      else {
        await halab(['up']);
        await halab(['checkpoint', 'restore', baseCheckpoint]);
      }
      this.hasKilled = code === 'killed';
      return this.hasKilled ? 'killed and recovered' : 'finished before the kill';
    },
  };
}

const bystanderLab = `${values.lab}-bystander`;

/**
 * Describes everything about the second clone that the chaos next to it must not change: the boot,
 * membership and configuration of its VMs, its fence events, and the files of the shared image.
 */
async function describeBystander() {
  const lab = readLab(bystanderLab);
  const image = readLabImage(lab);
  if (image === null) throw new ChaosFailure('The image of the second clone is gone.');
  const shell = createSshShell(lab, runLocally);
  const script =
    'set -e; cat /proc/sys/kernel/random/boot_id; cibadmin --query --scope configuration; corosync-cmapctl -m stats -g stats.srp.operational_entered';
  const outputs = await Promise.all(nodes.map((node) => shell.runAsRoot(node, script)));
  const failure = outputs.find(({ exitCode }) => exitCode !== 0);
  if (failure) throw new ChaosFailure(`The second clone does not respond: ${failure.stderr}`);
  for (const { sha256 } of listImageFiles(image.manifest))
    if ((await hashFile(join(image.dir, sha256))) !== sha256)
      throw new ChaosFailure(`The image file ${sha256} has changed.`);
  const fenceEvents = createEngine(lab, runLocally).getFenceEvents();
  return JSON.stringify([outputs.map(({ stdout }) => stdout), fenceEvents]);
}

/** Generators for the steps of each plan. */
const plans: Record<string, () => Generator<Step>> = {
  *random() {
    const end = Date.now() + Number(values.minutes) * 60_000;
    const all = steps.flatMap(({ weight, make }) => Array<() => Step>(weight).fill(make));
    while (Date.now() < end) yield pickRandom(all)();
  },
  *resets() {
    for (let round = 0; round < 20; round++)
      yield createResetStep([null, 'a power cut', null, 'standby'][round % 4] ?? null);
  },
  *race() {
    for (let round = 0; round < 20; round++) yield createRaceStep({ isDelayed: round >= 10 });
  },
  *kills() {
    const parts: [number, () => Step][] = [
      [5, () => createUpStep({ recreatesLab: false })],
      [7, () => createKillStep('a reset', ['checkpoint', 'restore', baseCheckpoint], 4.5)],
      [7, createKillDrillStep],
      [1, () => createUpStep({ recreatesLab: true })],
    ];
    for (const [count, make] of parts) {
      for (let killed = 0; killed < count;) {
        const next = make();
        yield next;
        // A kill that came after halab had finished does not count.
        if (next.hasKilled) killed += 1;
      }
    }
  },
};

const plan = plans[values.plan];
if (plan === undefined) {
  console.error(`Unknown plan. Choose one of: ${Object.keys(plans).join(' | ')}`);
  process.exit(2);
}
if (values.plan === 'race' && !values.fencing) {
  console.error('The plan "race" needs --fencing.');
  process.exit(2);
}
const reproduceCommand = `node scripts/chaos.ts ${values.fencing ? '--fencing ' : ''}${values.clone ? '--clone ' : ''}--seed ${seed} ${values.plan === 'random' ? `--minutes ${values.minutes}` : `--plan ${values.plan}`}`;
if (!values.keep) assertLabNamesFree(values.lab);
else if (labExists(values.lab)) assertLabNamed();
if (values.clone) assertLabNamesFree(bystanderLab);
let done = 0;
let failed = 0;
let title = 'setting up';
try {
  log(reproduceCommand);
  await buildBase();
  if (values.clone) await halab(['up', '--at', 'virtual-ip'], { lab: bystanderLab });
  const bystanderBefore = values.clone ? await describeBystander() : null;
  log('the lab is up and passes all audits');
  for (const step of plan()) {
    title = step.title;
    const details = await runStep(step);
    done += 1;
    log(`step ${done}: ${title}: ${details.join('; ')}; all audits pass`);
  }
  if (bystanderBefore !== null) {
    title = 'checking the second clone';
    const after = await describeBystander();
    if (after !== bystanderBefore)
      throw new ChaosFailure(`The second clone has changed from ${bystanderBefore} to ${after}`);
    log('the second clone and the image are unchanged');
  }
} catch (error) {
  failed = 1;
  log(`step ${done + 1}: ${title}: FAILED`);
  console.log(error instanceof ChaosFailure ? error.message : error);
  if (labExists(values.lab))
    await halab(['report', `chaos-${seed}.tar.gz`], { allowed: [0, 2, 3] });
  console.log(`To reproduce: ${reproduceCommand}`);
} finally {
  if (!values.keep && failed === 0) await halab(['destroy']);
  if (values.clone) await halab(['destroy'], { lab: bystanderLab });
}
console.log(`${done} passed, ${failed} failed`);
process.exitCode = failed;
