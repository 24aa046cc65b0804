// `npm run abuse -- --seed N --minutes M`: does random, repeatable harm to a lab of its own, and to
// halab itself, and audits the cluster after every step. Stops at the first broken audit with a
// report. The same seed makes the same choices; what they meet depends on time.
// `--plan resets` resets 20 times, ten of them in the middle of a failover; `--plan kills` kills
// halab 20 times (-9) in up, reset and drill. Both take as long as they take. `--keep` leaves the lab
// in the end, and begins with the one that another run has left.
// `--fencing`: the cluster has the power switch, as the lesson on fencing sets it up. With it `--plan race`
// pulls a cable ten times without a delay and ten times with one, and says who was shot.

import { spawn } from 'node:child_process';
import { setTimeout as sleep } from 'node:timers/promises';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { openSession } from '../src/app/session/open.ts';
import { runSolution } from '../src/app/session/solve.ts';
import { audit } from '../src/cluster/audit/audit.ts';
import { unexplainedFencing } from '../src/cluster/audit/fencing.ts';
import { observe } from '../src/cluster/observe.ts';
import { settlingReason } from '../src/cluster/settling.ts';
import { faultKind, faultNames } from '../src/course/faults/kinds/index.ts';
import { labExists, readLab } from '../src/lab/lab.ts';
import { providerOf } from '../src/lab/providers/index.ts';
import { switchedInWords } from '../src/lab/providers/provider.ts';
import { isConnected, sshShell } from '../src/lab/ssh.ts';
import { commandLine } from '../src/util/command-line.ts';
import { ownProcesses } from '../src/util/linux-processes.ts';
import { runLocally } from '../src/util/local-runner.ts';
import { waitFor } from '../src/util/wait.ts';

const { values } = parseArgs({
  options: {
    seed: { type: 'string', default: String(Date.now() % 100_000) },
    minutes: { type: 'string', default: '10' },
    plan: { type: 'string', default: 'random' },
    lab: { type: 'string', default: 'abuse' },
    fencing: { type: 'boolean', default: false },
    keep: { type: 'boolean', default: false },
  },
});
const main = fileURLToPath(new URL('../dist/main.js', import.meta.url));
const seed = Number(values.seed);
const started = performance.now();
const say = (text) =>
  console.log(`[${((performance.now() - started) / 1000).toFixed(0).padStart(5)} s] ${text}`);

/** Mulberry32: a small generator whose whole state is its seed. */
let state = seed >>> 0;
function random() {
  state = (state + 0x6d2b79f5) >>> 0;
  let mixed = Math.imul(state ^ (state >>> 15), 1 | state);
  mixed = (mixed + Math.imul(mixed ^ (mixed >>> 7), 61 | mixed)) ^ mixed;
  return ((mixed ^ (mixed >>> 14)) >>> 0) / 4_294_967_296;
}
const between = (low, high) => low + random() * (high - low);
const oneOf = (list) => list[Math.floor(random() * list.length)];

/** Runs halab; kills it (-9) after so many seconds unless it has ended by then. */
async function halab(words, { killAfter = null, allowed = [0] } = {}) {
  const child = spawn(process.execPath, [main, '--lab', values.lab, '--yes', ...words], {
    stdio: ['ignore', 'pipe', 'pipe'],
  });
  let output = '';
  for (const stream of [child.stdout, child.stderr])
    stream.on('data', (data) => {
      output += data;
    });
  let killed = false;
  const timer =
    killAfter === null
      ? null
      : setTimeout(() => {
          killed = child.kill('SIGKILL');
        }, killAfter * 1000);
  // Not 'close': what halab leaves running (ssh's kept connections) may hold its pipes.
  const code = await new Promise((resolve) => child.once('exit', resolve));
  clearTimeout(timer);
  if (killed && code === null) return 'killed';
  if (!allowed.includes(code))
    throw new Broken(
      `halab ${words.join(' ')} ended with exit code ${code}:\n${output.slice(-1500)}`,
    );
  return code;
}

class Broken extends Error {}

/** Lists core files, one a line. */
const coreFilesScript =
  'find /var/lib/pacemaker/cores /var/lib/corosync /var/crash -type f -name "*core*" 2>/dev/null; true';

const base = 'abuse-base';
const nodes = ['node1', 'node2'];
const kinds = faultNames.filter((kind) => !['stop-service', 'detach-disk'].includes(kind));

/** Faults after which neither node hears the other, so that either may be shot. After the others only the one that they hit. */
const ofTheLine = ['unplug', 'block', 'block-in', 'block-out', 'loss', 'delay'];

/**
 * What can happen, and how often. A step has a `title` and a `run`; one that harms the cluster names the nodes that it `endangers`,
 * and `calmSince` when the harm was taken back before its end.
 */
const steps = [
  { weight: 5, make: faultStep },
  { weight: 2, make: () => killedStep('a reset', ['checkpoint', 'restore', base], 8) },
  { weight: 1, make: () => killedStep('up', ['up'], 4) },
  { weight: 2, make: killedDrill },
  { weight: 1, make: () => killedStep('a check', ['check', 'vip', '--lesson', 'virtual-ip'], 8) },
  { weight: 1, make: () => killedStep('a checkpoint', ['checkpoint', 'save', 'abuse-more'], 6) },
  { weight: 1, make: powerStep },
  { weight: 1, make: switchStep },
];

function faultStep() {
  const kind = oneOf(kinds);
  const node = oneOf(nodes);
  const wait = between(0, 25);
  const itself = faultKind(kind).lasts !== null && random() < 0.3;
  return {
    title: `fault ${kind} on ${node}, undone ${itself ? 'by itself' : `after ${wait.toFixed(0)} s`}`,
    endangers: ofTheLine.includes(kind) ? nodes : [node],
    async run() {
      const time = faultKind(kind).lasts === null ? [] : ['--for', itself ? '20' : '60'];
      const code = await halab(['fault', kind, node, '--no-watch', ...time], { allowed: [0, 2] });
      if (code === 2) return 'it does not apply now';
      await sleep((itself ? 25 : wait) * 1000);
      await halab(['fault', '--undo']);
      return 'undone';
    },
  };
}

function killedStep(what, words, most) {
  const after = between(0.2, most);
  return {
    title: `${what}, killed after ${after.toFixed(1)} s`,
    async run() {
      const code = await halab(words, { killAfter: after, allowed: [0, 1, 2] });
      // The next command carries on with whatever was left.
      await halab(['up']);
      return code === 'killed' ? 'killed, and carried on' : 'it had ended before';
    },
  };
}

function killedDrill() {
  const words = ['drill', 'power-cut', '--lesson', 'virtual-ip'];
  return { ...killedStep('a drill', words, 40), endangers: nodes };
}

function powerStep() {
  const node = oneOf(nodes);
  return {
    title: `the power of both nodes cut, ${node} first`,
    endangers: nodes,
    async run() {
      await halab(['fault', 'power-off', node, '--no-watch']);
      const other = nodes.find((one) => one !== node);
      await halab(['fault', 'power-off', other, '--no-watch']);
      await halab(['fault', '--undo']);
      return 'undone';
    },
  };
}

function switchStep() {
  const wait = between(0, 20);
  return {
    title: `the switch killed for ${wait.toFixed(0)} s`,
    endangers: nodes,
    async run() {
      for (const pid of switches(readLab(values.lab))) process.kill(pid, 'SIGKILL');
      await sleep(wait * 1000);
      // Any command that opens the lab starts another.
      await halab(['check', 'vip', '--lesson', 'virtual-ip', '--now'], { allowed: [0, 1] });
      return 'mended';
    },
  };
}

/** Waits until the cluster is at rest and every audit holds twice in a row. @throws Broken when that takes too long. */
async function auditAll() {
  const lab = readLab(values.lab);
  const shell = sshShell(lab, runLocally);
  let broken = [];
  let held = 0;
  for (const until = Date.now() + 240_000; Date.now() < until && held < 2; await sleep(1000)) {
    const seen = await observe(shell, lab.machines);
    const silent = Object.values(seen.machines).filter((machine) => !machine.reachable);
    const cores = (
      await Promise.all(lab.machines.map(({ name }) => shell.runAsRoot(name, coreFilesScript)))
    ).flatMap(({ stdout }) => stdout.split('\n').filter((line) => line !== ''));
    const offline = nodes.filter(
      (node) =>
        !nodes.every((by) =>
          seen.machines[by]?.pacemaker?.nodes.some(({ name, online }) => name === node && online),
        ),
    );
    const moving = settlingReason(seen);
    broken = [
      ...silent.map(({ name, reason }) => `${name} does not answer: ${reason}.`),
      ...(offline.length > 0 ? [`Not online everywhere: ${offline.join(', ')}.`] : []),
      ...audit(seen, lab.variables.device),
      ...cores.map((file) => `There is a core file: ${file}`),
      ...(moving === null ? [] : [`The cluster does not come to rest: ${moving}`]),
      ...orphans(lab),
    ];
    held = broken.length === 0 ? held + 1 : 0;
  }
  if (broken.length > 0) throw new Broken(broken.join('\n'));
  const { standing, checkpointing } = readLab(values.lab).record;
  if (standing.length > 0 || checkpointing !== null)
    throw new Broken(`halab still remembers: ${JSON.stringify({ standing, checkpointing })}`);
}

/**
 * Asks the nodes every two seconds whether they have the address, until the signal.
 * @returns whether both had it at once: node1 did before and after node2 said so.
 */
async function isEverActiveTwice(signal) {
  const lab = readLab(values.lab);
  const shell = sshShell(lab, runLocally, { onLooker: true });
  const has = async (node) => {
    // halab connects as soon as a node is back; a handshake each second would keep it from booting.
    if (!isConnected(lab, node)) return false;
    const { stdout } = await shell.runAsRoot(node, 'ip -brief address', { timeout: 5000, signal });
    return stdout.includes(` ${lab.variables.vip}/`);
  };
  const twice = async () =>
    ((await has('node1')) && (await has('node2')) && (await has('node1'))) || null;
  return (await waitFor(twice, { timeoutMs: Infinity, intervalMs: 2000, signal })) === true;
}

/** What the power switch did from a moment on. */
const switchedSince = (moment) =>
  providerOf(readLab(values.lab), runLocally)
    .switchings()
    .filter(({ at }) => Date.parse(at) >= moment);

/** Runs a step and all audits. @returns what the power switch did meanwhile. @throws Broken */
async function play(step) {
  const from = Date.now();
  const over = new AbortController();
  // Without fencing two are active whenever the line fails. And no connection may be opened to machines that are being restored.
  const isWatched = values.fencing && step.endangers !== undefined && !step.restores;
  const twice = isWatched && isEverActiveTwice(over.signal);
  try {
    step.outcome = await step.run();
    await halab(['checkpoint', 'delete', 'abuse-more'], { allowed: [0, 2] });
    await auditAll();
  } finally {
    over.abort();
  }
  const switched = switchedSince(from);
  const cause = { nodes: step.endangers ?? [], from, until: step.calmSince ?? Date.now() };
  const broken = unexplainedFencing(switched, cause);
  if (await twice) broken.push('The address was on both nodes at once.');
  if (broken.length > 0) throw new Broken(broken.join('\n'));
  return switched;
}

/** The processes of this lab with a word that holds a text on their command line. */
const processesWith = (text) =>
  ownProcesses().filter((pid) => commandLine(pid).some((word) => word.includes(text)));

/** The lab's switches, by process id. */
const switches = (lab) => processesWith(`${lab.runFolder}/switch.pid`);

/** Machines and switches of this lab that are not as many as they should be. */
function orphans(lab) {
  const machines = processesWith(`addr.path=${lab.runFolder}/sw/`).length;
  const found = switches(lab).length;
  return [
    ...(machines === lab.machines.length
      ? []
      : [`${machines} machines run, of ${lab.machines.length}.`]),
    ...(found === 1 ? [] : [`${found} switches run.`]),
  ];
}

/** Brings the cluster of the abuse to its base: a virtual address that prefers to stay. */
async function buildBase() {
  await halab(['up']);
  // Saves the machines as they are made: a reset would make them once more.
  await halab(['learn']);
  await halab(['reset', 'virtual-ip']);
  for (const task of ['vip', 'stickiness']) {
    await halab(['solution', task, '--run', '--flavour', 'crmsh'], { allowed: [0, 2] });
    await halab(['check', task], { allowed: [0, 1, 2] });
  }
  if (values.fencing) await turnFencingOn();
  await auditAll();
  await halab(['checkpoint', 'delete', base], { allowed: [0, 2] });
  await halab(['checkpoint', 'save', base]);
}

/** Does the tasks of the lesson on fencing, none of which needs the service that it stands on. */
async function turnFencingOn() {
  const session = await openSession(values.lab, () => {});
  const { tasks } = session.course.lessons.find(({ id }) => id === 'fencing');
  for (const task of tasks.filter(({ exercise }) => !exercise))
    await runSolution(session, task, 'crmsh');
  // The lesson's service outweighs the device. One address does not: with equal sums nobody waits.
  await halab(['shell', 'node1', '--', 'sudo crm_resource -r fence --meta -p priority -v 0']);
  // The first step may cut the power.
  await Promise.all(nodes.map((node) => session.shell.runAsRoot(node, 'sync')));
}

/** The line fails, and both nodes want to shoot. With a delay the one with the address must be left. */
function raceStep({ isDelayed }) {
  const unplugged = oneOf(nodes);
  return {
    title: `the cable of ${unplugged} pulled, ${isDelayed ? 'with' : 'without'} a delay`,
    endangers: nodes,
    restores: true,
    async run() {
      const active = await activeNode();
      if (!isDelayed)
        await halab(['shell', active, '--', 'sudo crm_attribute -n priority-fencing-delay -D']);
      const from = Date.now();
      await halab(['fault', 'unplug', unplugged, '--no-watch']);
      const over = new AbortController();
      const twice = isEverActiveTwice(over.signal);
      await waitFor(async () => switchedSince(from)[0] ?? null, {
        timeoutMs: 90_000,
        intervalMs: 500,
      });
      // A second shot was asked for before the first one hit, or not at all.
      await sleep(8000);
      over.abort();
      if (await twice) throw new Broken('The address was on both nodes at once.');
      const shot = switchedSince(from).map(({ machine }) => machine);
      if (shot.length === 0) throw new Broken('Nobody was shot.');
      if (isDelayed && shot.includes(active)) throw new Broken(`The active ${active} was shot.`);
      await halab(['checkpoint', 'restore', base]);
      if (shot.length > 1) return 'both died';
      return shot.includes(active) ? 'the active node died' : 'the idle node died';
    },
  };
}

/** A reset; with `moving`, while the active node's resource moves to the other. */
function resetStep(moving) {
  const wait = between(0.5, 15);
  return {
    title: moving === null ? 'a reset' : `a reset ${wait.toFixed(1)} s after ${moving}`,
    endangers: moving === 'a power cut' ? nodes : [],
    restores: true,
    async run() {
      const active = await activeNode();
      if (moving === 'a power cut') await halab(['fault', 'power-off', active, '--no-watch']);
      if (moving === 'standby')
        await halab(['shell', active, '--', 'sudo', 'crm', '--wait', 'node', 'standby', active], {
          killAfter: wait,
        });
      else if (moving !== null) await sleep(wait * 1000);
      const from = performance.now();
      // halab needs a moment to start, and to end the power switch.
      this.calmSince = Date.now() + 2000;
      await halab(['checkpoint', 'restore', base]);
      return `${((performance.now() - from) / 1000).toFixed(1)} s`;
    },
  };
}

/** The node that has the virtual address. */
async function activeNode() {
  const lab = readLab(values.lab);
  const seen = await observe(sshShell(lab, runLocally), lab.machines);
  const resources = Object.values(seen.machines).flatMap(
    (machine) => machine.pacemaker?.resources ?? [],
  );
  const node = resources.find(({ nodes: on }) => on.length === 1)?.nodes[0];
  if (node === undefined) throw new Broken('The virtual address is on no single node.');
  return node;
}

/** `up` of machines that are off or, from nothing, not there, killed; the next one makes it good. */
function upStep({ fromNothing }) {
  const after = between(0.5, fromNothing ? 90 : 45);
  return {
    title: `up of machines that ${fromNothing ? 'are not there' : 'are off'}, killed after ${after.toFixed(1)} s`,
    async run() {
      await halab([fromNothing ? 'destroy' : 'down'], { allowed: [0, 2] });
      const code = await halab(['up'], { killAfter: after });
      if (fromNothing) await buildBase();
      else {
        await halab(['up']);
        await halab(['checkpoint', 'restore', base]);
      }
      return code === 'killed' ? 'killed, and carried on' : 'it had ended before';
    },
  };
}

/** The steps of a plan, one after the other; random ones end when the time is up. */
const plans = {
  *random() {
    const end = Date.now() + Number(values.minutes) * 60_000;
    const all = steps.flatMap(({ weight, make }) => Array(weight).fill(make));
    while (Date.now() < end) yield oneOf(all)();
  },
  *resets() {
    for (let turn = 0; turn < 20; turn++)
      yield resetStep([null, 'a power cut', null, 'standby'][turn % 4]);
  },
  *race() {
    for (let turn = 0; turn < 20; turn++) yield raceStep({ isDelayed: turn >= 10 });
  },
  *kills() {
    const parts = [
      [5, () => upStep({ fromNothing: false })],
      [7, () => killedStep('a reset', ['checkpoint', 'restore', base], 4.5)],
      [7, killedDrill],
      [1, () => upStep({ fromNothing: true })],
    ];
    for (const [count, make] of parts) {
      for (let killed = 0; killed < count; ) {
        const next = make();
        yield next;
        // One that came too late is not one of the twenty.
        if (next.outcome.startsWith('killed')) killed += 1;
      }
    }
  },
};

const plan = plans[values.plan];
if (plan === undefined) {
  console.error(`Which plan? ${Object.keys(plans).join(' | ')}`);
  process.exit(2);
}
if (values.plan === 'race' && !values.fencing) {
  console.error('There is no race without --fencing.');
  process.exit(2);
}
const again = `npm run abuse -- ${values.fencing ? '--fencing ' : ''}--seed ${seed} ${values.plan === 'random' ? `--minutes ${values.minutes}` : `--plan ${values.plan}`}`;
let done = 0;
let failed = 0;
let step = { title: 'setting up' };
try {
  say(again);
  if (labExists(values.lab) && !values.keep) await halab(['destroy']);
  await buildBase();
  say('the lab is up, and every audit holds');
  for (step of plan()) {
    const switched = (await play(step)).map(switchedInWords);
    done += 1;
    say(
      `step ${done}: ${step.title}: ${[step.outcome, ...switched].join('; ')}; every audit holds`,
    );
  }
} catch (error) {
  failed = 1;
  say(`step ${done + 1}: ${step.title}: BROKEN`);
  console.log(error instanceof Broken ? error.message : error.stack);
  if (labExists(values.lab))
    await halab(['report', `abuse-${seed}.tar.gz`], { allowed: [0, 2, 3] });
  console.log(`Again: ${again}`);
} finally {
  if (!values.keep && failed === 0) await halab(['destroy']);
}
console.log(`${done} passed, ${failed} failed`);
process.exitCode = failed;
