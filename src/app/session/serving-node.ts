import { type CheckSpec, findActiveNode } from '../../checks/index.ts';
import { type FormattedVerdict, isPassed } from '../../checks/verdict.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { FaultDrill } from '../../course/model/lesson.ts';
import { findServiceNode } from '../../trial/active-node.ts';
import { HalabError } from '../../util/errors.ts';
import type { Session } from './session.ts';
import { waitWhileBusy } from './wait-while-busy.ts';

/** How to tell which node runs a service, and whether the service is ready. */
interface ServiceProbe {
  /** Identifies the active node. By default, the cluster's resources do. */
  readonly active?: FaultDrill['active'];
  readonly checks: readonly CheckSpec[];
  /** A further condition. It is tested only while a candidate is active and the checks pass. */
  isReady(state: ClusterState): boolean | Promise<boolean>;
}

/**
 * Waits until one of the candidates runs the service and is ready. Returns that node, or
 * null if the cluster stays idle without one.
 * @throws HalabError if halab cannot read enough from the VMs to tell, or the signal aborts.
 */
export async function waitForServingNode(
  session: Session,
  { active, checks, isReady }: ServiceProbe,
  candidates: readonly string[],
  signal: AbortSignal | undefined,
): Promise<string | null> {
  const { machines } = session.lab;
  let node: string | null = null;
  const isReached = (verdicts: FormattedVerdict[], state: ClusterState) => {
    node = active ? findActiveNode(active, state, machines).node : findServiceNode(state, machines);
    return node !== null && candidates.includes(node) && verdicts.every(isPassed) && isReady(state);
  };
  const { hasReached, unreadMessage } = await waitWhileBusy(session, checks, isReached, signal);
  if (hasReached) return node;
  if (unreadMessage !== null) throw new HalabError(unreadMessage);
  return null;
}
