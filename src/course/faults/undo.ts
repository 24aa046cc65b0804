import { changeLab, readLab, type StandingFault } from '../../lab/lab.ts';
import type { Emit } from '../../util/events.ts';
import { forEachMachine } from '../../util/for-each-machine.ts';
import { endTimer } from '../../util/process.ts';
import { inStep } from '../../util/step.ts';
import { faultAtWork } from './at-work.ts';
import { waitUntilBack } from './back.ts';
import { runScript } from './inside.ts';
import type { LabAtHand } from './kind.ts';
import { faultKind } from './kinds/index.ts';

/**
 * Undoes a fault, also one that has ended by itself or that a killed halab left, and forgets it.
 * @throws HalabError when that does not work: then it stands on record as before.
 */
export async function undoFault(
  session: LabAtHand,
  fault: StandingFault,
  emit: Emit,
): Promise<void> {
  const { machine, drill } = fault;
  const kind = faultKind(fault.kind);
  const step =
    drill === null
      ? { step: 'undo', title: `Undoing ${kind.name} on ${machine}` }
      : {
          step: 'put-back',
          title: `Putting ${machine} back (at most five minutes)`,
          estimateSeconds: 60,
        };
  await inStep(emit, step, async (say) => {
    await kind.undo(faultAtWork(session, fault, null, say));
    await startWhatRan(session, fault, say);
    await putRight(session, fault);
  });
  await endTimer(fault);
  changeLab(session.lab, { standing: othersThan(fault, session) });
}

/** What else is broken now. */
const othersThan = ({ kind, machine }: StandingFault, { lab }: LabAtHand): StandingFault[] =>
  readLab(lab.record.name).record.standing.filter(
    (other) => other.kind !== kind || other.machine !== machine,
  );

/**
 * Starts after a drill, on every node, what ran there before: fencing may have rebooted it, or turned it off. One that another fault
 * has its hands on is left to the end of that. Beside what learners break by themselves, a node may be down because they want it so.
 */
async function startWhatRan(
  session: LabAtHand,
  fault: StandingFault,
  say: (reason: string) => void,
): Promise<void> {
  if (fault.drill === null) return;
  const { provider, shell } = session;
  const broken = othersThan(fault, session).map(({ machine }) => machine);
  const power = await provider.states();
  await Promise.all(
    Object.entries(fault.ran ?? {})
      .filter(([name]) => !broken.includes(name))
      .map(async ([name, units]) => {
        if (power[name] === 'off') await provider.start(name);
        await waitUntilBack(shell, name, { units }, say);
      }),
  );
}

/** Puts right what stays broken when a drill's fault is undone, as the lesson says. @throws HalabError when a script fails. */
async function putRight({ shell }: LabAtHand, { mend = [], since }: StandingFault): Promise<void> {
  // By the machine's own clock, which stands still while this computer sleeps.
  const age = Math.ceil((Date.now() - Date.parse(since)) / 1000);
  const told = `since=$(($(date +%s) - ${age}))`;
  for (const { on, run } of mend)
    await forEachMachine(on, (machine) =>
      runScript({ shell, machine }, `set -e\n${told}\n${run}`, {
        message: `What the drill left broken could not be put right on ${machine}.`,
        next: 'Try again: halab check. Or go back to the start of your lesson: halab reset',
        timeout: 600_000,
      }),
    );
}

/** Undoes what drills broke, also those of a halab that was killed. @throws HalabError when a machine does not come back. */
export async function undoDrills(session: LabAtHand, emit: Emit): Promise<void> {
  const { standing } = readLab(session.lab.record.name).record;
  for (const fault of standing.filter(({ drill }) => drill !== null))
    await undoFault(session, fault, emit);
}
