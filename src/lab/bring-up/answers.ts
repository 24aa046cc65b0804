import { HalabError } from '../../util/errors.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { interrupted } from '../../util/interruption.ts';
import { inStep } from '../../util/step.ts';
import { waitFor } from '../../util/wait.ts';
import type { ShellResult } from '../machine.ts';
import { keyRefused, writeSshConfig } from '../ssh.ts';
import { vagrantError } from '../vagrant.ts';
import {
  type BringUpOptions,
  type BringUpStep,
  interruptedOr,
  providerIn,
  shellIn,
} from './work.ts';

/** Writes down how ssh finds the machines. */
export const writeAddresses: BringUpStep = async (lab, options) => {
  writeSshConfig(lab, await providerIn(lab, options).addresses());
  return lab;
};

/** Waits until every machine answers over ssh; one that hangs is turned off and on, once. */
export const waitForMachines: BringUpStep = async (lab, options) => {
  const shell = shellIn(lab, options);
  const provider = providerIn(lab, options);
  const turnOffAndOn = async (machine: string): Promise<void> => {
    await provider.powerOff(machine);
    await provider.start(machine);
  };
  await forEachMachine(
    lab.machines.map(({ name }) => name),
    (name) =>
      untilAnswers(
        name,
        () => shell.runAsRoot(name, 'true', { timeout: 15_000 }),
        () => turnOffAndOn(name),
        options,
      ),
  );
  return lab;
};

/** Milliseconds in which a machine that runs must answer: an emulated one boots in 40 s, and in 150 beside much else. */
const answerWithin = 240_000;

async function untilAnswers(
  machine: string,
  ask: () => Promise<ShellResult>,
  turnOffAndOn: () => Promise<void>,
  { emit, signal, patience = answerWithin }: BringUpOptions,
): Promise<void> {
  let last = await ask();
  if (answers(last)) return;
  const title = `Waiting for ${machine} to answer`;
  await inStep(emit, { step: `ssh-${machine}`, title, estimateSeconds: 45 }, async () => {
    const answered = async (): Promise<boolean> => {
      const answer = await waitFor(
        async () => {
          last = await ask();
          return answers(last) ? true : null;
        },
        { timeoutMs: patience, intervalMs: 1000, signal },
      );
      if (answer === null && signal?.aborted === true) throw interrupted();
      return answer !== null;
    };
    if (await answered()) return;
    emit({
      type: 'note',
      code: 'machine-hangs',
      text: `${machine} runs and does not answer. Turning it off and on.`,
    });
    await turnOffAndOn();
    if (await answered()) return;
    throw new HalabError(
      `${machine} does not answer over ssh, and turning it off and on did not help.`,
      {
        reason: last.stderr,
        next: 'Keep what is known of it: halab report. Then go back to the start of your lesson: halab reset; or make the lab anew: halab destroy, then halab up',
      },
    );
  });
}

/** One that refuses the lab's key answers too: it is only not set up yet. */
const answers = ({ reached, exitCode, stderr }: ShellResult): boolean =>
  (reached && exitCode === 0) || stderr === keyRefused;

/** Sets up the machines that an interrupted bring-up left without their name, address or key. */
export const setUpTheRest: BringUpStep = async (lab, options) => {
  const shell = shellIn(lab, options);
  const marks = await Promise.all(
    lab.machines.map(async ({ name }) => ({
      name,
      set: (await shell.runAsRoot(name, 'test -e /etc/halab/provisioned')).exitCode === 0,
    })),
  );
  const names = marks.filter(({ set }) => !set).map(({ name }) => name);
  if (names.length === 0) return lab;
  const title = `Setting up ${names.join(', ')}`;
  await inStep(options.emit, { step: 'provision', title, estimateSeconds: 30 }, async () => {
    const args = ['provision', ...names];
    const log = 'vagrant-provision.log';
    const outcome = await providerIn(lab, options).vagrant(args, { log, signal: options.signal });
    if (outcome.exitCode !== 0) {
      const what = 'A machine could not be set up.';
      throw interruptedOr(options, vagrantError(lab, what, args, log, outcome));
    }
  });
  return lab;
};
