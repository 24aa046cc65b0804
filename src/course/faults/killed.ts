import { beginInside } from './inside.ts';
import type { FaultKind } from './kind.ts';

/** A kind that kills a daemon by the end of its program's name: the kernel's short names are cut off. */
export const killed = <Name extends string>(
  name: Name,
  daemon: string,
  { expect, foresees }: Pick<FaultKind, 'expect' | 'foresees'> = respawned,
) =>
  ({
    name,
    does: `Kills ${daemon} with SIGKILL.`,
    expect,
    lasts: null,
    begin: beginInside(name, { begin: `pkill -KILL -f '/${daemon}( |$)'`, end: 'true' }),
    undo: ({ units, back }) => back(units),
    foresees,
  }) as const satisfies FaultKind;

const respawned: Pick<FaultKind, 'expect' | 'foresees'> = {
  expect:
    'pacemakerd starts it again within seconds (pacemakerd(8)). Look: journalctl -u pacemaker',
  foresees: ['rejoined'],
};
