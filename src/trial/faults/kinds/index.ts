import { HalabError } from '../../../util/errors.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import type { FaultKind } from '../kind.ts';
import { block } from './block.ts';
import { blockIn } from './block-in.ts';
import { blockOut } from './block-out.ts';
import { blockPort } from './block-port.ts';
import { blockReplication } from './block-replication.ts';
import { crash } from './crash.ts';
import { delay } from './delay.ts';
import { detachDisk } from './detach-disk.ts';
import { failBmc } from './fail-bmc.ts';
import { failDisk } from './fail-disk.ts';
import { fillDisk } from './fill-disk.ts';
import { freezeService } from './freeze-service.ts';
import { hang } from './hang.ts';
import { killAttrd } from './kill-attrd.ts';
import { killBased } from './kill-based.ts';
import { killControld } from './kill-controld.ts';
import { killCorosync } from './kill-corosync.ts';
import { killExecd } from './kill-execd.ts';
import { killFenced } from './kill-fenced.ts';
import { killService } from './kill-service.ts';
import { loss } from './loss.ts';
import { partition } from './partition.ts';
import { powerOff } from './power-off.ts';
import { reboot } from './reboot.ts';
import { script } from './script.ts';
import { shootOut } from './shoot-out.ts';
import { slowStop } from './slow-stop.ts';
import { stopResource } from './stop-resource.ts';
import { stopService } from './stop-service.ts';
import { unplug } from './unplug.ts';

/** All kinds of fault, in the order in which halab lists them. */
const kinds = [
  powerOff,
  crash,
  reboot,
  hang,
  unplug,
  block,
  blockIn,
  blockOut,
  blockPort,
  blockReplication,
  partition,
  shootOut,
  failBmc,
  delay,
  loss,
  killCorosync,
  killControld,
  killBased,
  killExecd,
  killFenced,
  killAttrd,
  fillDisk,
  failDisk,
  stopService,
  killService,
  freezeService,
  detachDisk,
  slowStop,
  stopResource,
  script,
] as const satisfies readonly FaultKind[];

export type FaultName = (typeof kinds)[number]['name'];

/** The kinds that a learner can inject and that a lesson can select with `kind`. */
export const faultNames = (kinds as readonly FaultKind[])
  .filter(({ drillsOnly }) => drillsOnly !== true)
  .map(({ name }) => name as FaultName);

/** The names of all parameters that the kinds in `faultNames` accept. */
export const parameterNames = [
  ...new Set(faultNames.flatMap((name) => Object.keys(getFaultKind(name).parameters ?? {}))),
];

/**
 * Returns the definition of the named type of fault, such as "power-off".
 * @param labName The name of the lab. It is used only in the error message.
 * @throws HalabError if the name is unknown. This happens when a different halab version injected
 * the fault.
 */
export function getFaultKind(name: string, labName: string | null = null): FaultKind {
  const kind = kinds.find((candidate) => candidate.name === name);
  if (kind !== undefined) return kind;
  throw new HalabError(`This halab version does not know the fault "${name}".`, {
    reason: 'A different halab version injected this fault.',
    next: `Revert the fault with the halab version that injected it, or restart your lesson: ${halabCommand(labName, 'reset')}`,
  });
}
