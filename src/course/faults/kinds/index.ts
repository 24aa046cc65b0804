import { HalabError } from '../../../util/errors.ts';
import type { FaultKind } from '../kind.ts';
import { block } from './block.ts';
import { blockIn } from './block-in.ts';
import { blockOut } from './block-out.ts';
import { crash } from './crash.ts';
import { delay } from './delay.ts';
import { detachDisk } from './detach-disk.ts';
import { fillDisk } from './fill-disk.ts';
import { hang } from './hang.ts';
import { killAttrd } from './kill-attrd.ts';
import { killBased } from './kill-based.ts';
import { killControld } from './kill-controld.ts';
import { killCorosync } from './kill-corosync.ts';
import { killExecd } from './kill-execd.ts';
import { killFenced } from './kill-fenced.ts';
import { loss } from './loss.ts';
import { powerOff } from './power-off.ts';
import { script } from './script.ts';
import { slowStop } from './slow-stop.ts';
import { stopResource } from './stop-resource.ts';
import { stopService } from './stop-service.ts';
import { unplug } from './unplug.ts';

/** All kinds, in the order in which they are listed. */
const kinds = [
  powerOff,
  crash,
  hang,
  unplug,
  block,
  blockIn,
  blockOut,
  delay,
  loss,
  killCorosync,
  killControld,
  killBased,
  killExecd,
  killFenced,
  killAttrd,
  fillDisk,
  stopService,
  detachDisk,
  slowStop,
  stopResource,
  script,
] as const satisfies readonly FaultKind[];

export type FaultName = (typeof kinds)[number]['name'];

/** Names of the kinds that a learner can begin, and a lesson by `kind`. */
export const faultNames = (kinds as readonly FaultKind[])
  .filter(({ onlyDrills }) => onlyDrills !== true)
  .map(({ name }) => name as FaultName);

/** The names of all parameters of those kinds. */
export const parameterNames = [
  ...new Set(faultNames.flatMap((name) => Object.keys(faultKind(name).parameters ?? {}))),
];

/** The kind of a name, also one that a record holds. @throws HalabError when this halab has no such kind. */
export function faultKind(name: string): FaultKind {
  const kind = kinds.find((one) => one.name === name);
  if (kind !== undefined) return kind;
  throw new HalabError(`This halab knows no fault "${name}".`, {
    reason: 'Another halab has begun it.',
    next: 'Undo it with that halab, or go back to the start of your lesson: halab reset',
  });
}
