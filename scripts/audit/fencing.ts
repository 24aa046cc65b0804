import { type FenceEvent, formatFenceEvent } from '../../src/lab/engine/engine.ts';

/**
 * A fault that justifies fencing each of `nodes` once between `from` and `until`. Times are in
 * milliseconds since the epoch on the host's clock.
 */
export interface FencingCause {
  readonly nodes: readonly string[];
  readonly from: number;
  readonly until: number;
}

/**
 * Finds unexpected fencing actions (forced power-offs or reboots of a node), and returns one
 * message per action.
 * @param cause Defines which fencing is expected, because an injected fault can cause fencing. Each
 * node in `cause.nodes` may be fenced once between `cause.from` and `cause.until`.
 */
export function findUnexplainedFencing(
  events: readonly FenceEvent[],
  cause: FencingCause,
): string[] {
  const fencings = events.filter(({ action }) => action !== 'on');
  const isJustified = ({ machine, at }: FenceEvent): boolean =>
    cause.nodes.includes(machine) && cause.from <= Date.parse(at) && Date.parse(at) <= cause.until;
  const findFirstJustified = (machine: string): FenceEvent | undefined =>
    fencings.find((event) => event.machine === machine && isJustified(event));
  return fencings
    .filter((event) => event !== findFirstJustified(event.machine))
    .map((event) => `Unexpected fencing: ${formatFenceEvent(event)} at ${event.at}.`);
}
