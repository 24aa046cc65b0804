import { existsSync, rmSync } from 'node:fs';
import { join } from 'node:path';
import { HalabError } from '../../util/errors.ts';
import { assertGoesOn } from '../../util/interruption.ts';
import { formatShellCommand } from '../../util/quote.ts';
import type { Runner } from '../../util/run.ts';
import { inStep } from '../../util/step.ts';
import { waitFor } from '../../util/wait.ts';
import { accelerators } from '../accelerator.ts';
import { getLabFiles, type Lab } from '../lab.ts';
import type { PowerState } from '../providers/provider.ts';
import { endConnections } from '../ssh.ts';
import { endedLocked, type VagrantLine, type VagrantOutcome, vagrantError } from '../vagrant.ts';
import { type BringUpOptions, type BringUpStep, interruptedOr, providerIn } from './work.ts';

/** Powers machines off that ran on when their hypervisor lost them. */
export const endStrays: BringUpStep = async (lab, options) => {
  const strays = await providerIn(lab, options).endStrays();
  if (strays.length > 0) {
    options.emit({
      type: 'note',
      code: 'strays-ended',
      text: `Powered off ${strays.join(', ')}: they ran on, and the hypervisor's files about them were gone.`,
    });
  }
  return lab;
};

/** Makes ready what the machines need around them. */
export const prepare: BringUpStep = async (lab, options) => {
  await providerIn(lab, options).prepare();
  return lab;
};

/** Removes machines and disks that Vagrant lost sight of. */
export const removeOrphans: BringUpStep = async (lab, options) => {
  const orphans = await providerIn(lab, options).removeOrphans();
  if (orphans.length > 0) {
    options.emit({
      type: 'note',
      code: 'orphans-removed',
      text: `Removed what an interrupted bring-up had left of ${orphans.join(', ')}.`,
    });
  }
  return lab;
};

const inStates = async (
  lab: Lab,
  options: BringUpOptions,
  wanted: readonly PowerState[],
): Promise<string[]> => {
  const states = await providerIn(lab, options).states();
  return lab.machines
    .map(({ name }) => name)
    .filter((name) => wanted.includes(states[name] ?? 'absent'));
};

/** Turns the machines on that are there, and makes those that are not. */
export const startOrMake: BringUpStep = async (lab, options) => {
  const provider = providerIn(lab, options);
  const before = await provider.states();
  const names = lab.machines.map(({ name }) => name);
  const off = names.filter((name) => before[name] === 'off' || before[name] === 'paused');
  const absent = names.filter((name) => before[name] === 'absent');
  assertGoesOn(options.signal);
  if (off.length > 0) {
    const told = { step: 'start', title: `Turning on ${off.join(', ')}` };
    await inStep(options.emit, told, () => Promise.all(off.map((name) => provider.start(name))));
  }
  assertGoesOn(options.signal);
  if (absent.length === 0) return lab;
  // A machine that is made anew has a new host key.
  if (absent.length === names.length) rmSync(getLabFiles.knownHosts(lab), { force: true });
  for (const name of absent) await forgetHostKey(lab, name, options.run);
  await make(lab, absent, options);
  return lab;
};

async function forgetHostKey(lab: Lab, machine: string, run: Runner): Promise<void> {
  if (existsSync(getLabFiles.sshConfig(lab))) await endConnections(lab, machine, run);
  if (!existsSync(getLabFiles.knownHosts(lab))) return;
  await run(['ssh-keygen', '-q', '-R', machine, '-f', getLabFiles.knownHosts(lab)]);
  rmSync(`${getLabFiles.knownHosts(lab)}.old`, { force: true });
}

/** What Vagrant's own messages mean to somebody who waits. */
const milestones: readonly [RegExp, string][] = [
  [/Uploading base box|Creating image/, 'copying the disk'],
  [/Creating domain/, 'making the machine'],
  [/Starting domain|Starting the instance|Booting VM/, 'turning it on'],
  [/Waiting for (machine|domain)|Waiting for domain to get/, 'booting'],
  [/Machine booted and ready/, 'booted'],
  [/Running provisioner/, 'setting it up'],
];

/** What Vagrant is told when it makes machines, and where it says how that goes. */
const makeArgs = (names: readonly string[]): string[] => ['up', '--no-destroy-on-error', ...names];
const makeLog = 'vagrant-up.log';

/**
 * Makes machines, all at once by one vagrant; each is a step. They are told here and not by inStep: only when vagrant has
 * ended is it known which of them are there, and each took as long as vagrant took for it.
 */
async function make(lab: Lab, names: readonly string[], options: BringUpOptions): Promise<void> {
  const { emit, signal } = options;
  const started = performance.now();
  const seconds = (): number => (performance.now() - started) / 1000;
  /** When Vagrant said of a machine that it is made. */
  const saidAfter = new Map<string, number>();
  const estimateSeconds = accelerators[lab.record.accelerator].makeSeconds;
  for (const name of names)
    emit({ type: 'step-started', step: name, title: `Making ${name}`, estimateSeconds });
  const outcome = await vagrantUp(lab, names, options, ({ target, type, data }) => {
    if (!names.includes(target) || saidAfter.has(target)) return;
    const said = type === 'ui' ? milestoneOf(data.slice(1).join(',')) : undefined;
    if (said !== undefined) emit({ type: 'step-progress', step: target, text: said });
    if (type === 'action' && data[0] === 'up' && data[1] === 'end')
      saidAfter.set(target, seconds());
  });
  const missing =
    outcome.exitCode === 0
      ? await notThere(lab, names, options)
      : names.filter((name) => !saidAfter.has(name));
  const text = signal?.aborted === true ? 'interrupted' : 'failed';
  for (const step of names) {
    emit(
      missing.includes(step)
        ? { type: 'step-failed', step, text }
        : { type: 'step-done', step, seconds: saidAfter.get(step) ?? seconds() },
    );
  }
  assertMade(lab, names, { outcome, missing }, options);
}

const milestoneOf = (text: string): string | undefined =>
  milestones.find(([pattern]) => pattern.test(text))?.[1];

/** Times that Vagrant is asked when another one has the record that it needs. */
const mostTries = 4;

/**
 * Labs of one home share Vagrant's index of machines, and Vagrant does not wait for a lock on it. What is up
 * already is left alone by the next try.
 */
async function vagrantUp(
  lab: Lab,
  names: readonly string[],
  options: BringUpOptions,
  onLine: (line: VagrantLine) => void,
): Promise<VagrantOutcome> {
  const provider = providerIn(lab, options);
  const up = (): Promise<VagrantOutcome> =>
    provider.vagrant(makeArgs(names), { log: makeLog, onLine, signal: options.signal });
  let last = await up();
  if (!endedLocked(last)) return last;
  let tries = 1;
  await waitFor(
    async () => {
      if (tries > 1) last = await up();
      tries += 1;
      return endedLocked(last) && tries <= mostTries ? null : true;
    },
    { timeoutMs: Number.POSITIVE_INFINITY, intervalMs: 5000, signal: options.signal },
  );
  return last;
}

/**
 * Those of the machines that are not there, or do not run. Vagrant is not believed: its exit code is 0 also where a
 * wrapper, a plugin or a trigger has kept it from making anything.
 */
async function notThere(
  lab: Lab,
  names: readonly string[],
  options: BringUpOptions,
): Promise<string[]> {
  // Who was interrupted is not kept waiting for a word on what is there.
  if (options.signal?.aborted === true) return [...names];
  const off = await inStates(lab, options, ['off', 'paused', 'absent']);
  return names.filter((name) => off.includes(name));
}

function assertMade(
  lab: Lab,
  names: readonly string[],
  { outcome, missing }: { outcome: VagrantOutcome; missing: readonly string[] },
  options: BringUpOptions,
): void {
  const args = makeArgs(names);
  if (outcome.exitCode !== 0) {
    const what = 'The machines could not all be brought up.';
    throw interruptedOr(options, vagrantError(lab, what, args, makeLog, outcome));
  }
  if (missing.length === 0) return;
  const verb = missing.length === 1 ? 'does' : 'do';
  throw new HalabError(
    `Vagrant says that all is well, but ${missing.join(' and ')} ${verb} not run.`,
    {
      reason: `\`${formatShellCommand(['vagrant', ...args])}\` ended with exit code 0. All that it said: ${join(getLabFiles.logs(lab), makeLog)}`,
      next: 'halab doctor, then the same command again: it carries on',
    },
  );
}
