import type { Duplex } from 'node:stream';
import { createMutex } from '../../util/mutex.ts';
import { getMachineUuid, getPlugName } from '../engine/definition.ts';
import type { FenceEvent } from '../engine/engine.ts';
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
  /** Returns true while a fault has cut the node's power, so that the device cannot start it. */
  isPowerCut(node: string): boolean;
  logEvent(event: FenceEvent): void;
  logError(error: unknown): void;
}

/** Limits the work and memory that a guest can cause. fence_virt sends one request and waits. */
const MAX_PENDING_REQUESTS = 8;
const MAX_UNSENT_BYTES = 64 * 1024;

/**
 * Creates a fence device, and returns the function that attaches a node's serial port to it.
 *
 * The device handles one request at a time, and drops the requests of a node that it has powered
 * off. If two nodes try to fence each other, exactly one survives.
 */
export function createFenceDevice(backend: FenceBackend): (node: string, port: Duplex) => void {
  const runExclusive = createMutex();
  const ports = new Map<string, Duplex>();
  const powerOff = async (node: string): Promise<boolean> => {
    const wasOn = await backend.powerOff(node);
    ports.get(node)?.destroy();
    return wasOn;
  };
  return (node, port) => {
    ports.set(node, port);
    const parse = createRequestParser();
    let pendingCount = 0;
    let requestCount = 0;
    const serve = async (request: FenceRequest, countAtArrival: number): Promise<void> => {
      if (port.destroyed) return;
      const reply = await answer({ ...backend, powerOff }, node, request).catch((error) => {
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
        void runExclusive(() => serve(request, countAtArrival));
      }
    });
  };
}

async function answer(backend: FenceBackend, by: string, request: FenceRequest): Promise<Buffer> {
  const { action } = request;
  const outlets = backend.nodes.map((node) => ({
    node,
    plug: getPlugName(node),
    uuid: getMachineUuid(node),
  }));
  if (action === undefined || action === 'null') return formatReply('failure');
  if (action === 'monitor') return formatReply('success');
  if (action === 'list')
    return formatList(outlets.map((outlet) => ({ ...outlet, isOn: backend.isOn(outlet.node) })));
  const machine = outlets.find(({ plug, uuid }) => [plug, uuid].includes(request.plug))?.node;
  if (machine === undefined) return formatReply('denied');
  if (action === 'status') return formatReply(backend.isOn(machine) ? 'success' : 'off');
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
  if (action === 'on' && backend.isPowerCut(machine)) return;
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
