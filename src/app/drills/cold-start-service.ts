import { findActiveNode } from '../../checks/index.ts';
import { withRelated } from '../../checks/messages.ts';
import { type Finding, failed, passed, type Verdict } from '../../checks/verdict.ts';
import { getBusyReason } from '../../cluster/idle.ts';
import type { ClusterState } from '../../cluster/state.ts';
import type { ColdStartTrial, SolutionStep } from '../../course/model/lesson.ts';
import { startClient } from '../../trial/client/client.ts';
import { HalabError } from '../../util/errors.ts';
import { throwIfAborted } from '../../util/interruption.ts';
import { loadShellScript } from '../../util/shell-script.ts';
import { waitFor } from '../../util/wait.ts';
import { waitForServingNode } from '../session/serving-node.ts';
import type { Session } from '../session/session.ts';
import { runSteps, ScriptError } from '../session/solve.ts';
import { message } from './cold-start-messages.ts';
import { toClientSpec } from './outage.ts';

export interface TrialContext {
  readonly session: Session;
  readonly trial: ColdStartTrial;
  readonly signal: AbortSignal | undefined;
}

/** How long a client waits for its first response. The grace period of an NFS server is 90 s. */
const RESPONSE_TIMEOUT_MS = 100_000;

const MAX_ATTEMPTS = 3;

const toVerdict = (nodes: readonly string[], finding: Finding): Verdict => ({
  ...finding,
  expected: message('cold-start.expected-service', { nodes }),
});

/**
 * Runs steps of the trial, and returns the finding for a script that fails, or null.
 * @throws HalabError if a script does not finish, which says nothing about the learner's work.
 */
export async function tryRunSteps(
  session: Session,
  steps: readonly SolutionStep[],
  description: string,
): Promise<Finding | null> {
  try {
    await runSteps(session, steps, description);
    return null;
  } catch (error) {
    if (!(error instanceof ScriptError)) throw error;
    return failed(message('cold-start.problem', { text: `${error.message} ${error.reason}` }));
  }
}

/**
 * Tests the service on one more node. The nodes that have served never rejoin, so the cluster has
 * to choose a new node each time.
 * @param served The nodes that have served the client so far, in order.
 * @returns The verdict, and the node that ran the service, if any did.
 * @throws HalabError if a VM cannot be read or controlled, or the signal aborts.
 */
export async function testNextNode(
  context: TrialContext,
  served: readonly string[],
): Promise<{ readonly node: string | null; readonly verdict: Verdict }> {
  const { session, trial, signal } = context;
  const remaining = trial.nodes.filter((name) => !served.includes(name));
  const test = async (node: string) => ({
    node,
    verdict: toVerdict([node], await sendRequests(context, node)),
  });
  if (trial.client.from === 'nodes' && remaining[0] !== undefined) return test(remaining[0]);
  const run = trial.leave ?? loadShellScript('app/drills/scripts/leave.sh');
  const failure = await tryRunSteps(session, [{ on: served.slice(-1), run }], 'The switchover');
  if (failure !== null) return { node: null, verdict: toVerdict(remaining, failure) };
  const active = trial.active ?? { address: session.lab.variables.vip };
  const isReady = (state: ClusterState) => getBusyReason(state) === null;
  const probe = { active, checks: [], isReady };
  for (let attempt = 0; attempt < MAX_ATTEMPTS; attempt += 1) {
    const node = await waitForServingNode(session, probe, remaining, signal);
    const result = node === null ? null : await test(node);
    const found = findActiveNode(active, await session.observe(), session.lab.machines);
    if (result === null) {
      const reason = found.node === null ? found.reason : message('cold-start.active', found);
      const noTakeover = withRelated(message('cold-start.no-takeover', { nodes: served }), reason);
      return {
        node,
        verdict: toVerdict(remaining, failed(served.length > 0 ? noTakeover : reason)),
      };
    }
    // A preferred node that boots late takes the service over, and may have sent the response.
    if (found.node === node || result.verdict.status !== 'passed') return result;
  }
  throw new HalabError(
    'The service kept moving, so halab cannot tell which node served the client.',
  );
}

/** Uses another node as the client in a lab that lacks the client's machine. */
function pickClient({ session, trial: { client } }: TrialContext, node: string): string {
  if (client.from === 'nodes' || client.from === 'active') return node;
  const others = session.lab.machines.map(({ name }) => name).filter((name) => name !== node);
  return others.includes(client.from) ? client.from : (others[0] ?? node);
}

/** Starts a new client, so that no response can date from before the takeover. */
async function sendRequests(context: TrialContext, node: string): Promise<Finding> {
  const { session, trial, signal } = context;
  const client = pickClient(context, node);
  const place = { labName: session.lab.state.name, shell: session.shell, machine: client };
  // After an error, the restore at the end of the trial removes the client.
  const running = await startClient(place, toClientSpec(trial.client), 'infinity');
  let error = 'no response';
  const poll = async (): Promise<true | null> => {
    const { samples } = await running.read();
    error = samples.at(-1)?.error || error;
    return samples.some(({ isOk }) => isOk) || null;
  };
  const isServed = await waitFor(poll, {
    timeoutMs: RESPONSE_TIMEOUT_MS,
    intervalMs: 1000,
    signal,
  });
  throwIfAborted(signal);
  await running.stop();
  return isServed
    ? passed(message('cold-start.served', { client }))
    : failed(message('cold-start.not-served', { client, node, error }));
}
