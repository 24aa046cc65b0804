import { realTools, type Tools } from '../../app/session/session.ts';
import { labExists, readLab } from '../../lab/lab.ts';

/** Whether the lab is there and needs no bring-up. What a drill or a checkpoint has turned off or paused comes back with its end. */
export async function machinesUp(name: string, tools: Tools = realTools): Promise<boolean> {
  if (!labExists(name)) return false;
  const lab = readLab(name);
  const { complete, standing, checkpointing } = lab.record;
  if (!complete) return false;
  const drilled = standing.filter(({ drill }) => drill !== null).map(({ machine }) => machine);
  return Object.entries(await tools.providerOf(lab).states()).every(
    ([machine, state]) =>
      state === 'running' ||
      (state !== 'absent' && drilled.includes(machine)) ||
      (state === 'paused' && checkpointing !== null),
  );
}
