import { livesOn, type Pulse, readPulses } from '../../cluster/pulse.ts';
import { missingFrom, type Wholeness, wholenessOf } from '../../cluster/whole.ts';
import { changeLab, readLab } from '../../lab/lab.ts';
import type { Machine } from '../../lab/machine.ts';
import { HalabError, usageError } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { endTimer } from '../../util/process.ts';
import { inStep, type Say } from '../../util/step.ts';
import { waitFor } from '../../util/wait.ts';
import {
  assertRoomForCheckpoint,
  type Checkpoint,
  toPrune,
  writeCheckpoints,
} from './checkpoint-file.ts';
import type { Session } from './session.ts';

/** What is to be saved, and why. */
type Wanted = Pick<Checkpoint, 'name' | 'lesson' | 'builtFrom'>;

/**
 * Saves all machines under a name. A halab that is killed
 * meanwhile leaves a note in the lab's record, and the next one lets the machines run on.
 * @throws HalabError when there is one of that name (exit 2), or when saving fails (exit 3).
 */
export async function saveCheckpoint(
  session: Session,
  wanted: Wanted,
  emit: Emit,
): Promise<Checkpoint> {
  await assertCanBeSaved(session, wanted.name);
  const title = `Saving ${checkpointInWords(session, wanted)}`;
  return inStep(emit, { step: 'checkpoint', title, estimateSeconds: 8 }, () =>
    save(session, wanted),
  );
}

/** @throws HalabError when the machines cannot be saved under that name as they are (exit 2), or the disk could fill up (exit 3). */
async function assertCanBeSaved({ lab, checkpoints }: Session, name: string): Promise<void> {
  if ((await checkpoints()).some((checkpoint) => checkpoint.name === name)) {
    throw usageError(
      `There is a checkpoint "${name}" already.`,
      `Delete it first: halab checkpoint delete ${name}`,
    );
  }
  const [fault] = readLab(lab.record.name).record.standing;
  if (fault !== undefined) {
    throw usageError(
      `${fault.machine} has a fault (${fault.kind}), and a checkpoint would keep half of it.`,
      'halab fault --undo',
    );
  }
  assertRoomForCheckpoint(lab);
}

async function save(session: Session, wanted: Wanted): Promise<Checkpoint> {
  const { lab, provider, connections } = session;
  const { name } = wanted;
  const whole = wholenessOf(await session.observe());
  changeLab(lab, { checkpointing: { doing: 'saving', name } });
  let isRecorded = false;
  try {
    // What an interrupted or unrecorded one left under this name.
    await provider.deleteCheckpoint(name);
    // Or every restore would begin with ending the sessions of connections that are gone by then.
    await Promise.all(lab.machines.map((machine) => connections.drop(machine.name)));
    const pulses = await pulsesNow(session);
    await provider.saveCheckpoint(name);
    const checkpoint = { ...wanted, madeAt: new Date().toISOString(), whole, pulses };
    const others = session.checkpointsOnRecord().filter((known) => known.name !== name);
    writeCheckpoints(lab, [...others, checkpoint]);
    isRecorded = true;
    await endSaving(session, name, isRecorded);
    return checkpoint;
  } catch (error) {
    // Where that fails too the note stays, and the next command does it. What failed first is what is to be told.
    await endSaving(session, name, isRecorded).catch(() => undefined);
    throw error;
  }
}

/** The pulse of every machine; null when there is no quick way to feel it, or one has none. */
async function pulsesNow({ lab, provider }: Session): Promise<Checkpoint['pulses']> {
  if (provider.agent === null) return null;
  const pulses = Object.entries(await readPulses(provider.agent, lab.machines));
  const felt = pulses.filter((entry): entry is [string, Pulse] => entry[1] !== null);
  return felt.length === pulses.length ? Object.fromEntries(felt) : null;
}

/** What a checkpoint is, in a sentence. */
function checkpointInWords(
  { course }: Session,
  { name, lesson }: Pick<Checkpoint, 'name' | 'lesson'>,
): string {
  if (lesson === null) return `"${name}"`;
  return `the start of "${course.lessons.find(({ id }) => id === lesson)?.title ?? lesson}"`;
}

/** Deletes the checkpoints that are one too many by now, and what is left of those that were half deleted. */
export async function pruneCheckpoints(session: Session): Promise<void> {
  const restorable = await session.checkpoints();
  const halfGone = session
    .checkpointsOnRecord()
    .map(({ name }) => name)
    .filter((name) => !restorable.some((checkpoint) => checkpoint.name === name));
  await deleteCheckpoints(session, [...toPrune(restorable), ...halfGone]);
}

/** Deletes checkpoints by name; names of none are left out. */
export async function deleteCheckpoints(
  { lab, provider, checkpointsOnRecord }: Session,
  names: readonly string[],
): Promise<void> {
  if (names.length === 0) return;
  // First from the machines: what is on none of them and on record is no checkpoint, but what is on record nowhere would lie there for ever.
  for (const name of names) await provider.deleteCheckpoint(name);
  const left = checkpointsOnRecord().filter(({ name }) => !names.includes(name));
  writeCheckpoints(lab, left);
}

/**
 * Brings all machines back to a checkpoint, and waits until they answer, their clocks are right and
 * the cluster is as whole as it was then. Run again after an interruption it begins anew.
 * @throws HalabError when there is none of that name (exit 2), or when the machines do not come back (exit 3).
 */
export async function restoreCheckpoint(session: Session, name: string, emit: Emit): Promise<void> {
  const all = await session.checkpoints();
  const checkpoint = all.find((candidate) => candidate.name === name);
  if (checkpoint === undefined)
    throw usageError(`There is no checkpoint "${name}".`, 'halab checkpoint list');
  // A save that was cut short has left a part of a checkpoint, and this one's note takes the place of its.
  const unfinished = readLab(session.lab.record.name).record.checkpointing;
  if (unfinished?.doing === 'saving') {
    const isRecorded = all.some((known) => known.name === unfinished.name);
    await leaveSaving(session, unfinished.name, isRecorded);
  }
  const title = `Bringing the machines back to ${checkpointInWords(session, checkpoint)}`;
  await inStep(emit, { step: 'restore', title, estimateSeconds: 8 }, (say) =>
    restore(session, checkpoint, say),
  );
}

async function restore(
  session: Session,
  { name, pulses, whole }: Checkpoint,
  say: Say,
): Promise<void> {
  const { lab, provider, connections } = session;
  changeLab(lab, { checkpointing: { doing: 'restoring', name } });
  await provider.prepare();
  await connections.assurePorts();
  // A connection that is kept open to a machine that has gone back in time hangs.
  await Promise.all(lab.machines.map((machine) => connections.end(machine.name)));
  await provider.restoreCheckpoint(name);
  const ranSince = performance.now();
  say('they run; looking whether all is whole');
  if (!(await allLiveOn(session, pulses, ranSince))) await waitUntilWhole(session, whole, say);
  for (const machine of lab.machines) connections.open(machine.name);
  // Faults from before the restore are gone with it.
  for (const fault of readLab(lab.record.name).record.standing) await endTimer(fault);
  changeLab(lab, { standing: [], checkpointing: null });
}

/** Finishes what a killed halab began: a restore is done again, if its checkpoint is still there; a save is undone. */
export async function finishCheckpointing(session: Session, emit: Emit): Promise<void> {
  const { checkpointing } = session.lab.record;
  if (checkpointing === null) return;
  const { doing, name } = checkpointing;
  const isRecorded = (await session.checkpoints()).some((known) => known.name === name);
  if (doing === 'saving') {
    const outcome = isRecorded
      ? 'was cut short when all was saved: the checkpoint is whole.'
      : 'was cut short: it is undone.';
    emit({
      type: 'note',
      code: 'save-cut-short',
      text: `Saving the machines as "${name}" ${outcome}`,
    });
    return endSaving(session, name, isRecorded);
  }
  emit({
    type: 'note',
    code: 'restore-cut-short',
    text: `Bringing the machines back to "${name}" was cut short.`,
  });
  if (isRecorded) return restoreCheckpoint(session, name, emit);
  await leaveRestoring(session);
  emit({
    type: 'note',
    code: 'checkpoint-gone',
    text: `It cannot be finished, since that checkpoint is gone, and the machines may be of different moments. If the cluster is not whole: halab reset`,
  });
}

/** Lets the machines run on as a part of a restore has left them, with the cables that it had pulled, and their power switch. */
async function leaveRestoring(session: Session): Promise<void> {
  const { lab, provider } = session;
  await provider.resumePaused();
  for (const [machine, power] of Object.entries(await provider.states()))
    if (provider.canUnplug && power === 'running') await provider.plug(machine, true);
  await session.observe({ setClocks: true });
  changeLab(lab, { checkpointing: null });
  await provider.prepare();
}

/** Lets the machines run on after a save, or a part of one, which goes unless it is on record. */
async function leaveSaving(
  { provider }: Session,
  name: string,
  isRecorded: boolean,
): Promise<void> {
  await provider.resumePaused();
  if (!isRecorded) await provider.deleteCheckpoint(name);
}

/** Leaves a save behind, with the machines as they were but for the time that it took. */
async function endSaving(session: Session, name: string, isRecorded: boolean): Promise<void> {
  await leaveSaving(session, name, isRecorded);
  // While they were paused their clocks stood still.
  await session.observe({ setClocks: true });
  changeLab(session.lab, { checkpointing: null });
}

/** Milliseconds in which the machines' pulses must have come back; after that, all of their state is looked at. */
const pulseWithin = 6000;

/** Sets the machines' clocks; true when all of them live on as they were saved. False says nothing against them. */
async function allLiveOn(
  { lab, provider }: Session,
  saved: Checkpoint['pulses'],
  ranSince: number,
): Promise<boolean> {
  const { agent } = provider;
  if (agent === null || saved === null) return false;
  const live = async (): Promise<true | null> => {
    const ranFor = performance.now() - ranSince;
    const now = await readPulses(agent, lab.machines, { setClocks: true });
    const alive = ({ name }: Machine): boolean => {
      const before = saved[name];
      return before !== undefined && livesOn(before, now[name] ?? null, ranFor);
    };
    return lab.machines.every(alive) ? true : null;
  };
  return (await waitFor(live, { timeoutMs: pulseWithin, intervalMs: 200 })) ?? false;
}

/** Milliseconds for the machines to answer and the cluster to be whole after they were let run on. */
const wholeWithin = 180_000;

/** Sets the machines' clocks, and waits until all holds together that did. */
async function waitUntilWhole(session: Session, whole: Wholeness, say: Say): Promise<void> {
  let missing: string | null = null;
  const isWhole = async (): Promise<true | null> => {
    missing = missingFrom(whole, await session.observe({ setClocks: true }));
    if (missing === null) return true;
    say(missing);
    return null;
  };
  if ((await waitFor(isWhole, { timeoutMs: wholeWithin, intervalMs: 500 })) === true) return;
  throw new HalabError('The cluster does not come back as it was.', {
    reason: missing ?? '',
    next: 'Look at it: halab shell node1 -- sudo crm_mon -1. Or take an earlier start: halab reset LESSON',
  });
}
