import type { Fault } from '../../course/model/lesson.ts';
import { ACTIVE_NODE } from '../../course/model/template.ts';
import { getFaultKind } from '../../trial/faults/kinds/index.ts';
import { formatFaultTarget } from '../../trial/faults/links.ts';

/**
 * Returns a copy of a drill's fault in which every "{{active}}" placeholder is replaced by a node
 * name. The `active` argument is the name of the node that currently runs the service.
 */
export function substituteActiveNode(fault: Fault, active: string | null): Fault {
  const fill = (text: string): string => text.replaceAll(ACTIVE_NODE, active ?? '');
  return {
    ...fault,
    machine: fill(fault.machine),
    parameters: Object.fromEntries(
      Object.entries(fault.parameters).map(([name, value]) => [name, fill(value)]),
    ),
  };
}

/**
 * Returns two descriptions of a drill's fault: `inProgress` is the progress title shown during the
 * injection, and `completed` appears in the drill's result.
 */
export function describeFault({ kind, machine, parameters }: Fault): {
  inProgress: string;
  completed: string;
} {
  const { description, describe } = getFaultKind(kind);
  const target = formatFaultTarget({ machine, parameters });
  return (
    describe?.(machine, parameters) ?? {
      inProgress: `${target}: ${kind}`,
      completed: `${target}, ${kind}: ${description}`,
    }
  );
}
