import type { LabState, StandingFault } from '../../lab/lab.ts';
import { timeOfDay } from '../../util/clock.ts';

/** Whether a drill or a checkpoint was begun and has not come to its end: by a halab that is at it, or by one that was killed. */
export const isHalfDone = ({
  standing,
  checkpointing,
}: Pick<LabState, 'standing' | 'checkpointing'>): boolean =>
  checkpointing !== null || isDrilled({ standing });

/** Whether a drill has something broken. */
export const isDrilled = ({ standing }: Pick<LabState, 'standing'>): boolean =>
  standing.some(({ drill }) => drill !== null);

/** The faults that were to have ended by themselves by now. */
export const overdue = ({ standing }: Pick<LabState, 'standing'>, now: Date): StandingFault[] =>
  standing.filter(({ until }) => until !== null && new Date(until) <= now);

/** What is broken in a lab now, by whom and until when, and what was left half done: a sentence each. Asks no machine. */
export function whatStands(
  { standing, checkpointing }: Pick<LabState, 'standing' | 'checkpointing'>,
  now: Date,
): string[] {
  const sentences: string[] = [];
  if (checkpointing !== null)
    sentences.push(
      checkpointing.doing === 'saving'
        ? `The machines are being saved as "${checkpointing.name}", and stand still for some seconds. If that was cut short, the next halab check lets them run on; your work stays.`
        : `The machines are being brought back to "${checkpointing.name}", or that was cut short; the next halab check finishes it then.`,
    );
  for (const { kind, machine, since, until, drill } of standing) {
    const who = drill === null ? '' : ` by the drill "${drill}"`;
    const broken = `${machine} was broken${who} at ${timeOfDay(since)} (${kind})`;
    if (until === null)
      sentences.push(
        drill === null
          ? `${broken}. Undo it: halab fault --undo`
          : `${broken}. The drill puts it back; if it was cut short, the next halab check does.`,
      );
    else if (new Date(until) > now)
      sentences.push(
        `${broken}. It ends by itself at ${timeOfDay(until)}, or by: halab fault --undo`,
      );
    else
      sentences.push(
        `${broken}. It was to end by itself at ${timeOfDay(until)}; make sure: halab fault --undo`,
      );
  }
  return sentences;
}
