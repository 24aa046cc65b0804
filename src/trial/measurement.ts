import { getNodeNames } from '../checks/machines.ts';
import { type NodeLog, readNodeLog } from '../cluster/outage/logs.ts';
import { warnOnFailure } from '../util/errors.ts';
import { raceWithAbort, throwIfAborted } from '../util/interruption.ts';
import { waitFor } from '../util/wait.ts';
import { type ActivityWatcher, watchActivity } from './activity.ts';
import { startClient } from './client/client.ts';
import { compareRecords, type RecordComparison } from './client/records.ts';
import { listReadServers, storesRecords } from './client/spec.ts';
import { type ClientView, STABLE_SECONDS, summarizeLog } from './client/view.ts';
import type { Cluster, TrialOptions } from './cluster-handle.ts';
import type { ClientEvidence } from './evidence.ts';
import { createExplainer, type Explainer } from './explainer.ts';
import type { StopClientStep, TrialClient } from './steps.ts';

/** How long a server may take to answer a read, and to catch up with the others. */
const CATCH_UP_MS = 30_000;

/** The client of a trial, and the reports of the nodes. Its methods throw HalabError. */
export interface Measurement {
  /** Null unless `TrialClient.active` is set. */
  readonly activity: ActivityWatcher | null;
  readonly explainer: Explainer;
  /** The server that answered the last request, as of the last `read`. It is "" without servers. */
  getServer(): string;
  /** Reads the client's log, and starts to read the logs that explain the ended outages. */
  read(): Promise<ClientView>;
  /** Gathers the evidence. Later calls return the same evidence. */
  finish(step?: StopClientStep): Promise<ClientEvidence>;
  /** Stops the client and the reports. It only warns if the client's machine does not answer. */
  stop(): Promise<void>;
}

/**
 * Starts a trial's client, without waiting for a response.
 * @throws HalabError if the client cannot start.
 */
export async function startMeasurement(
  { lab, shell }: Cluster,
  { machine, spec, runtimeSeconds, active, readsRecords }: TrialClient,
  { emit, signal, reportProgress }: TrialOptions,
): Promise<Measurement> {
  const nodes = getNodeNames(lab.machines);
  const place = { labName: lab.state.name, shell, machine };
  const client = await startClient(place, spec, runtimeSeconds);
  const activity = active === undefined ? null : watchActivity(shell, nodes, active);
  const explainer = createExplainer(shell, signal);
  let evidence: ClientEvidence | undefined;
  let server = '';
  let stopping: Promise<unknown> | undefined;

  async function read(): Promise<ClientView> {
    const view = summarizeLog(await raceWithAbort(client.read, signal), spec);
    server = view.samples.findLast(({ isOk }) => isOk)?.server ?? '';
    if (activity !== null && view.servedSeconds >= STABLE_SECONDS)
      explainer.startReading(
        [...activity.listNodes('active'), ...activity.listNodes('standby')],
        view.outages,
      );
    return view;
  }

  async function readRecords(view: ClientView): Promise<ClientEvidence['records']> {
    if (!readsRecords || !storesRecords(spec)) return null;
    let result: RecordComparison | string = '';
    const readCopies = async () => {
      const copies = new Map<string, number[]>();
      for (const name of listReadServers(spec))
        copies.set(name, await raceWithAbort(() => client.readRecords(name), signal));
      result = compareRecords(view.samples, copies);
      if (result.lost.length + result.inconsistencies.length === 0) return true;
      reportProgress?.('Records are missing or differ. Waiting for the servers to catch up.');
      return null;
    };
    const keepReason = (reason: string): void => {
      if (typeof result === 'string') result = reason;
    };
    await waitFor(() => warnOnFailure(readCopies(), keepReason), {
      timeoutMs: view.servedSeconds > 0 ? CATCH_UP_MS : 0,
      intervalMs: 2000,
      signal,
    });
    throwIfAborted(signal);
    return result;
  }

  async function readNodeLogs(since: number | null): Promise<NodeLog[]> {
    if (since === null) return [];
    const logs = await Promise.all(nodes.map((node) => readNodeLog(shell, node, since, signal)));
    return logs.filter((log) => log !== null);
  }

  async function gather(step: StopClientStep | undefined): Promise<ClientEvidence> {
    await explainer.waitForReads();
    const view = await read();
    const records = await readRecords(view);
    await stop();
    return {
      view,
      records,
      activity: activity?.periods ?? [],
      boots: activity?.boots ?? [],
      stalledNodes: [...(activity?.stalledNodes ?? [])],
      nodeLogs: await readNodeLogs(step?.findOutageStart(view) ?? null),
      explain: explainer.explain,
    };
  }

  async function stop(): Promise<void> {
    const warn = (text: string) => emit({ type: 'note', code: 'client-not-stopped', text });
    stopping ??= Promise.all([warnOnFailure(client.stop(), warn), activity?.stop()]);
    await stopping;
  }

  return {
    activity,
    explainer,
    getServer: () => server,
    read,
    async finish(step) {
      evidence ??= await gather(step);
      return evidence;
    },
    stop,
  };
}
