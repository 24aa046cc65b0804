import { getNodeNames } from '../../checks/machines.ts';
import type { Scenario } from '../../course/scenario/load.ts';
import { type ActivityWatcher, watchActivity } from '../../trial/activity.ts';
import { type Client, type ClientLog, startClient } from '../../trial/client/client.ts';
import { findGaps, type Gap, mergeGaps } from '../../trial/client/samples.ts';
import type { ClientSpec } from '../../trial/client/spec.ts';
import { warnOnFailure } from '../../util/errors.ts';
import type { Emit } from '../../util/events.ts';
import { formatList } from '../../util/format-list.ts';
import type { Session } from '../session/session.ts';

/** Two gaps that are less than this far apart count as one outage. */
const MERGE_SECONDS = 3;

/** What the client has experienced. Times are in seconds since the epoch. */
export interface ClientView extends ClientLog {
  /** The gaps of each connection, in the order of `ClientSpec.connections`. */
  readonly gaps: readonly (readonly Gap[])[];
  /** The periods in which at least one connection was not served. */
  readonly outages: readonly Gap[];
  /** For how long all connections have been served. It is 0 during an outage. */
  readonly servedSeconds: number;
}

/** Finds the outages in a client's log. */
export function summarizeLog(log: ClientLog, spec: ClientSpec): ClientView {
  const series = spec.connections.map((name) =>
    log.samples.filter(({ connection }) => connection === name),
  );
  const gaps = series.map((samples) => mergeGaps(findGaps(samples, spec, log.now), MERGE_SECONDS));
  const outages = mergeGaps(gaps.flat(), MERGE_SECONDS);
  const servedFrom = Math.max(
    outages.at(-1)?.until ?? 0,
    ...series.map((samples) => samples[0]?.at ?? log.now),
  );
  const servedUntil = Math.min(...series.map((samples) => samples.at(-1)?.at ?? 0));
  return { ...log, gaps, outages, servedSeconds: Math.max(0, servedUntil - servedFrom) };
}

/** The measurements that run throughout a trial. */
export interface Monitor {
  readonly client: Client;
  readonly activity: ActivityWatcher;
  read(): Promise<ClientView>;
  /**
   * Returns null if the client has been served for the given time and exactly one node is active.
   * Otherwise it returns a sentence about the problem.
   */
  findProblem(view: ClientView, servedSeconds: number): string | null;
}

/**
 * Runs a scenario's client and watches its nodes while `work` runs.
 * @throws HalabError if the client cannot start.
 */
export async function withMonitor<T>(
  { lab, shell }: Session,
  scenario: Scenario,
  emit: Emit,
  work: (monitor: Monitor) => Promise<T>,
): Promise<T> {
  const nodes = getNodeNames(lab.machines);
  const activity = watchActivity(shell, nodes, scenario.active);
  try {
    const place = { labName: lab.state.name, shell, machine: scenario.clientMachine };
    const client = await startClient(place, scenario.client, 'infinity');
    return await work({
      client,
      activity,
      read: async () => summarizeLog(await client.read(), scenario.client),
      findProblem: (view, seconds) =>
        view.servedSeconds < seconds
          ? describeUnserved(view)
          : findActivityProblem(activity, nodes),
    }).finally(() =>
      warnOnFailure(client.stop(), (text) =>
        emit({ type: 'note', code: 'client-not-stopped', text }),
      ),
    );
  } finally {
    await activity.stop();
  }
}

function describeUnserved({ outages, servedSeconds }: ClientView): string {
  if (servedSeconds > 0) return 'The client has been served for only a few seconds.';
  const error = outages.at(-1)?.lost.at(-1)?.error;
  return error ? `The client's requests fail (${error}).` : 'The client gets no response.';
}

function findActivityProblem(activity: ActivityWatcher, nodes: readonly string[]): string | null {
  const active = activity.listNodes('active');
  const silent = nodes.find(
    (node) => ![...active, ...activity.listNodes('standby')].includes(node),
  );
  if (silent !== undefined) return `${silent} does not report whether it is active.`;
  if (active.length === 1) return null;
  return active.length === 0 ? 'No node is active.' : `${formatList(active)} are active at once.`;
}
