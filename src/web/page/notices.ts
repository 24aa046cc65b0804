import type { Sign } from '../../app/live/cells.ts';
import { newsAt } from '../../app/live/news.ts';
import type { LabNow } from '../../app/live/now.ts';
import { text } from '../../app/live/text.ts';
import { isDown } from './drawing.ts';

/** What must be known to read the picture, or is going on; with a clock when it has a beginning. */
export interface Notice {
  readonly sign: Sign;
  readonly text: string;
  readonly since: string | null;
}

const notice = (sign: Sign, words: string, since: string | null = null): Notice => {
  return { sign, text: words, since };
};

/** What there is to tell of a lab at a moment (in milliseconds), the weightiest first. */
export function noticesIn(now: LabNow, at: number): Notice[] {
  const { blind, machines, dcs, drill, steps, faults, resources } = now;
  const { switching, lastDrill } = newsAt(at, now);
  const told: Notice[] = [];
  if (now.noSwitch) told.push(notice('bad', text.noSwitch));
  if (dcs.length > 1) told.push(notice('bad', text.apart(dcs)));
  if (drill !== null) told.push(notice('started', text.drillRuns(drill.title), drill.since));
  if (blind !== null) told.push(notice('warning', blind));
  else if (machines.every(isDown)) told.push(notice('bad', text.allOff));
  for (const step of steps)
    told.push(notice('started', text.step(step.title, step.text), step.since));
  if (switching !== null) told.push(notice('warning', text.switched(switching)));
  for (const { kind, machine, since } of faults)
    told.push(notice('warning', text.broken(machine, kind), since));
  for (const { id, failures } of resources)
    for (const failure of failures) told.push(notice('warning', text.failed(id, failure)));
  if (drill === null && lastDrill !== null)
    told.push(notice(lastDrill.failure === null ? 'good' : 'bad', text.drillEnded(lastDrill)));
  return told;
}
