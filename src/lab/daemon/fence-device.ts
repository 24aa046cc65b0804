import type { Duplex } from 'node:stream';
import { setTimeout as sleep } from 'node:timers/promises';
import { createMutex } from '../../util/mutex.ts';
import { getMachineUuid, getPlugName } from '../engine/definition.ts';
import type { FenceEvent } from '../engine/engine.ts';
import type { FenceModel } from '../state/lab.ts';
import {
  createRequestParser,
  type FenceRequest,
  formatList,
  formatReply,
} from './fence-protocol.ts';

/** What the fence device controls. Only the listed nodes can be fenced. */
export interface FenceBackend {
  readonly nodes: readonly string[];
  isOn(node: string): boolean;
  /** Returns after the node has stopped. The result is false if the node was off already. */
  powerOff(node: string): Promise<boolean>;
  /** Returns false if the node was on already. */
  powerOn(node: string): Promise<boolean>;
  /** The device cannot start a node with "power-off", or reach the plug of one with "fail-bmc". */
  hasFault(node: string, kind: 'power-off' | 'fail-bmc'): boolean;
  getModel(): FenceModel;
  logEvent(event: FenceEvent): void;
  logError(error: unknown): void;
}

/** Limits the work and memory that a guest can cause. fence_virt sends one request and waits. */
const MAX_PENDING_REQUESTS = 8;
const MAX_UNSENT_BYTES = 64 * 1024;

/**
 * Creates a fence device, and returns the function that attaches a node's serial port to it.
 *
 * The ideal device handles one request at a time, and drops the requests of a node that it has
 * powered off. If two nodes try to fence each other, exactly one survives. BMCs know nothing of
 * each other, and carry out every request that they have received.
 */
export function createFenceDevice(backend: FenceBackend): (node: string, port: Duplex) => void {
  const runExclusive = createMutex();
  const ports = new Map<string, Duplex>();
  /** The node that each node is trying to fence. */
  const targets = new Map<string, string>();
  const device: FenceBackend = {
    ...backend,
    async powerOff(node) {
      const wasOn = await backend.powerOff(node);
      ports.get(node)?.destroy();
      return wasOn;
    },
    logEvent(event) {
      const { by, machine } = event;
      const isRace = by !== machine && targets.get(machine) === by;
      backend.logEvent(
        isRace && backend.getModel().type === 'ideal' ? { ...event, isRace } : event,
      );
    },
  };
  return (node, port) => {
    ports.set(node, port);
    const parse = createRequestParser();
    let pendingCount = 0;
    let requestCount = 0;
    const serve = async (request: FenceRequest, countAtArrival: number): Promise<void> => {
      if (port.destroyed) return;
      const reply = await answer(device, node, request).catch((error) => {
        backend.logError(error);
        return formatReply('failure');
      });
      pendingCount--;
      // A reply has no sequence number. If the agent has timed out and another has sent a request,
      // that agent would take this reply as the answer.
      const isCurrent = countAtArrival === requestCount;
      if (isCurrent && port.writable && port.writableLength < MAX_UNSENT_BYTES) port.write(reply);
    };
    port.on('data', (chunk: Buffer) => {
      for (const request of parse(chunk)) {
        const countAtArrival = ++requestCount;
        if (pendingCount >= MAX_PENDING_REQUESTS) continue;
        pendingCount++;
        const target = findOutlet(backend, request)?.node;
        const isFencing = target && (request.action === 'off' || request.action === 'reboot');
        if (isFencing) targets.set(node, target);
        const work = () => serve(request, countAtArrival);
        const served = backend.getModel().type === 'ideal' ? runExclusive(work) : work();
        if (isFencing) void served.then(() => targets.delete(node));
      }
    });
  };
}

/** With BMCs, each node also has an outlet of a power distribution unit (PDU). */
const listOutlets = ({ nodes, getModel }: FenceBackend) => [
  ...nodes.map((node) => ({ node, plug: getPlugName(node), uuid: getMachineUuid(node) })),
  ...(getModel().type === 'bmc' ? nodes : []).map((node) => {
    const plug = `pdu_${node}`;
    return { node, plug, uuid: getMachineUuid(plug) };
  }),
];

const findOutlet = (backend: FenceBackend, request: FenceRequest) =>
  listOutlets(backend).find(({ plug, uuid }) => [plug, uuid].includes(request.plug));

async function answer(backend: FenceBackend, by: string, request: FenceRequest): Promise<Buffer> {
  const { action } = request;
  if (action === undefined || action === 'null') return formatReply('failure');
  if (action === 'monitor') return formatReply('success');
  if (action === 'list')
    return formatList(
      listOutlets(backend).map((outlet) => ({ ...outlet, isOn: backend.isOn(outlet.node) })),
    );
  const { node: machine, plug } = findOutlet(backend, request) ?? {};
  if (machine === undefined) return formatReply('denied');
  if (plug === getPlugName(machine) && backend.hasFault(machine, 'fail-bmc'))
    return formatReply('failure');
  if (action === 'status') return formatReply(backend.isOn(machine) ? 'success' : 'off');
  const { delaySeconds } = backend.getModel();
  if (delaySeconds > 0 && backend.isOn(machine)) await sleep(delaySeconds * 1000);
  await changePower(backend, { by, machine, action });
  return formatReply('success');
}

/**
 * Carries out a power action. As with fence_virtd, a reboot leaves a node off if it was off, and
 * succeeds even if the node does not start again, because the node is then safely fenced.
 */
async function changePower(backend: FenceBackend, event: Omit<FenceEvent, 'at'>): Promise<void> {
  const { machine } = event;
  let { action } = event;
  if (action === 'on' && backend.hasFault(machine, 'power-off')) return;
  const hasChanged = await (action === 'on' ? backend.powerOn : backend.powerOff)(machine);
  if (!hasChanged) return;
  const at = new Date().toISOString();
  if (action === 'reboot')
    await backend.powerOn(machine).catch((error) => {
      backend.logError(error);
      action = 'off';
    });
  backend.logEvent({ at, ...event, action });
}
