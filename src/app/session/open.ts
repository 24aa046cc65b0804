import { undoDrills } from '../../course/faults/undo.ts';
import { readLab } from '../../lab/lab.ts';
import { LabBusy, withLock } from '../../lab/lock.ts';
import type { Emit } from '../../util/events.ts';
import { finishCheckpointing } from './checkpoints.ts';
import { type Session, sessionOf, type Tools } from './session.ts';
import { isDrilled, isHalfDone } from './standing.ts';
import { notesToStderr } from './study.ts';

// The ways to open a lab. What an earlier command left broken is mended only by those that work on the
// cluster as it should be; who looks on, or throws the machines' state away, must get in whatever stands.

export interface OpenOptions {
  /** The caller holds the lab's lock: nothing else could be mended under it. */
  readonly isLocked?: boolean;
  readonly tools?: Tools;
}

/**
 * Opens a lab to work on its cluster: mends the switch when it is gone, puts back what a drill that was killed had
 * broken, and finishes a checkpoint that was being saved or restored; all that under the lab's lock.
 * @throws HalabError when there is no such lab (exit 2), when another halab is at work on it or it cannot be mended (exit 3).
 */
export async function openSession(
  name: string,
  emit: Emit,
  options: OpenOptions = {},
): Promise<Session> {
  const session = await openAsItIs(name, emit, options);
  if (!isHalfDone(session.lab.record)) return session;
  const { tools } = options;
  return underLock(name, 'putting the machines back', options, async () => {
    // Read again under the lock: who still worked on them has put them back itself.
    await finishCheckpointing(await sessionOf(readLab(name), emit, tools), emit);
    // A restored machine has no fault any more.
    const { standing } = readLab(name).record;
    const drill = standing.find((one) => one.drill !== null)?.drill;
    if (drill !== undefined) {
      emit({
        type: 'note',
        code: 'drill-cut-short',
        text: `The drill "${drill}" was cut short. Putting the machines back.`,
      });
      await undoDrills(await sessionOf(readLab(name), emit, tools), emit);
    }
    return sessionOf(readLab(name), emit, tools);
  });
}

/** As openSession; but while another halab runs a drill, which puts back what it breaks, the lab can be looked at as it is. */
export async function openBesideDrill(
  name: string,
  emit: Emit,
  options: OpenOptions = {},
): Promise<Session> {
  try {
    return await openSession(name, emit, options);
  } catch (error) {
    if (!(error instanceof LabBusy)) throw error;
    const lab = readLab(name);
    if (!isDrilled(lab.record) || lab.record.checkpointing !== null) throw error;
    return sessionOf(lab, emit, options.tools);
  }
}

/**
 * Opens a lab with what its machines need around them, mended under the lab's lock when it is gone, and undoes nothing:
 * for a reset or a checkpoint, with which all that stands goes anyway, and for who undoes one fault.
 * @throws HalabError when there is no such lab (exit 2), or when what the machines need around them cannot be made (exit 3).
 */
export async function openAsItIs(
  name: string,
  emit: Emit,
  options: OpenOptions = {},
): Promise<Session> {
  const session = await sessionOf(readLab(name), emit, options.tools);
  const { provider } = session;
  if (!provider.isPrepared())
    await underLock(name, 'mending the switch', options, () => provider.prepare());
  return session;
}

const underLock = <T>(
  name: string,
  purpose: string,
  { isLocked = false }: OpenOptions,
  work: () => Promise<T>,
): Promise<T> => (isLocked ? work() : withLock(name, purpose, work));

/** A session on a lab as it is, for who asks its machines and changes nothing. @throws HalabError (exit 2) when there is no such lab. */
export const watchLab = (name: string): Promise<Session> => sessionOf(readLab(name), notesToStderr);
