import { faultKind } from '../../course/faults/kinds/index.ts';
import { activeNode } from '../../course/fill.ts';
import type { Fault } from '../../course/lesson.ts';

/** A drill's fault with the active node in the place of "{{active}}". */
export function withActive(fault: Fault, active: string | null): Fault {
  const fill = (text: string): string => text.replaceAll(activeNode, active ?? '');
  return {
    ...fault,
    machine: fill(fault.machine),
    parameters: Object.fromEntries(
      Object.entries(fault.parameters).map(([name, value]) => [name, fill(value)]),
    ),
  };
}

/** What is broken, in a sentence: while it is done, and afterwards. */
export function faultInWords({ kind, machine, parameters }: Fault): {
  doing: string;
  done: string;
} {
  const { does, words } = faultKind(kind);
  return (
    words?.(machine, parameters) ?? {
      doing: `${machine}: ${kind}`,
      done: `${machine}, ${kind}: ${does}`,
    }
  );
}
