import { createHash } from 'node:crypto';
import { Duplex } from 'node:stream';
import { setImmediate } from 'node:timers/promises';
import { describe, expect, it } from 'vitest';
import { createFenceDevice, type FenceBackend } from '../../../src/lab/daemon/fence-device.ts';
import { getMachineUuid } from '../../../src/lab/engine/definition.ts';
import { formatFenceEvent } from '../../../src/lab/engine/engine.ts';
import { until } from '../../support/wait.ts';
import { Action, buildReply, buildRequest, Reply } from './fence-virt.ts';

function createDevice(overrides: Partial<FenceBackend> = {}) {
  const running = new Set(['node1', 'node2', 'storage']);
  const events: string[] = [];
  const errors: unknown[] = [];
  let stopped = Promise.resolve();
  const attach = createFenceDevice({
    nodes: ['node1', 'node2'],
    isOn: (node) => running.has(node),
    powerOff: (node) => stopped.then(() => running.delete(node)),
    powerOn: async (node) => running.size < running.add(node).size,
    hasFault: () => false,
    getModel: () => ({ type: 'ideal', delaySeconds: 0 }),
    logEvent: (event) => events.push(formatFenceEvent(event) + (event.isRace ? ' in a race' : '')),
    logError: (error) => errors.push(error),
    ...overrides,
  });
  const connect = (node: string) => {
    const replies: Buffer[] = [];
    const port = new Duplex({
      read() {},
      write(reply, _, done) {
        replies.push(reply);
        done();
      },
    });
    attach(node, port);
    /** Sends the chunks, lets the device work, and returns the new replies. */
    const send = async (...chunks: Buffer[]): Promise<Buffer[]> => {
      for (const chunk of chunks) port.push(chunk);
      await setImmediate();
      return replies.splice(0);
    };
    return { port, send };
  };
  /** Keeps all nodes from stopping until the returned function is called. */
  const delayStop = (): (() => void) => {
    let release = (): void => {};
    stopped = new Promise((resolve) => {
      release = resolve;
    });
    return release;
  };
  return { running, events, errors, connect, delayStop, ...connect('node1') };
}

const success = [buildReply(Reply.success)];
const askNode2 = (action: number): Buffer => buildRequest(action, 'halab_node2');

it('switches a node by plug name or UUID, and logs only real changes', async () => {
  const { send, events } = createDevice();
  for (const action of [Action.status, Action.on, Action.reboot, Action.off, Action.off])
    expect(await send(askNode2(action))).toEqual(success);
  expect(await send(askNode2(Action.reboot))).toEqual(success);
  expect(await send(askNode2(Action.status))).toEqual([buildReply(Reply.off)]);
  expect(await send(buildRequest(Action.on, getMachineUuid('node2')))).toEqual(success);
  expect(events).toEqual(['off and on', 'off', 'on'].map((text) => `node1 turned node2 ${text}`));
});

it('cannot start a node whose power is cut, but still reboots a node that runs', async () => {
  const { send, running } = createDevice({ hasFault: (_, kind) => kind === 'power-off' });
  await send(askNode2(Action.reboot));
  expect(running.has('node2')).toBe(true);
  await send(askNode2(Action.off));
  await send(askNode2(Action.on));
  expect(running.has('node2')).toBe(false);
});

it.each(['halab_storage', 'node2', 'halab_node', 'halab_node22', '', '__proto__', 'x'.repeat(64)])(
  'denies access to the plug "%s"',
  async (plug) => {
    const { send, running } = createDevice();
    for (const action of [Action.status, Action.on, Action.reboot, Action.off])
      expect(await send(buildRequest(action, plug))).toEqual([buildReply(Reply.denied)]);
    expect(running.size).toBe(3);
  },
);

it('logs no event for a plug name that imitates a log message', async () => {
  const { send, events } = createDevice();
  await send(buildRequest(Action.off, 'halab_node2\nDomain has been shut off'));
  expect(events).toEqual([]);
});

it.each([Action.null, 7, 255])('answers the action %i with a failure', async (action) => {
  expect(await createDevice().send(askNode2(action))).toEqual([buildReply(Reply.failure)]);
});

it('lists the nodes with their UUIDs and power states', async () => {
  const { send, running } = createDevice();
  running.delete('node2');
  const formatRow = (node: string, state: string): string =>
    `${`halab_${node}`.padEnd(64, '\0')}${getMachineUuid(node).padEnd(64, '\0')}${state}\0`;
  const rows = formatRow('node1', '\x01') + formatRow('node2', '\0') + '\0'.repeat(130);
  expect(await send(buildRequest(Action.list))).toEqual([
    Buffer.concat([buildReply(Reply.list), Buffer.from(rows)]),
  ]);
});

it.each(['off', 'reboot'] as const)(
  'confirms "%s" only after the stop, and drops the request of the victim',
  async (action) => {
    const { send, connect, delayStop, events } = createDevice();
    const victim = connect('node2');
    const finishStop = delayStop();
    expect(await send(askNode2(Action[action]))).toEqual([]);
    await victim.send(buildRequest(Action[action], 'halab_node1'));
    expect(events).toEqual([]);
    finishStop();
    expect([await send(), await victim.send()]).toEqual([success, []]);
    expect(events).toEqual([expect.stringMatching(/^node1 turned node2 off.* in a race$/)]);
  },
);

it('sees no race if the victim has only asked for a status, or has fenced earlier', async () => {
  const { send, connect, delayStop, events } = createDevice();
  await connect('node2').send(buildRequest(Action.reboot, 'halab_node1'));
  const [survivor, victim] = [connect('node1'), connect('node2')];
  const finishStop = delayStop();
  await survivor.send(askNode2(Action.off));
  await victim.send(buildRequest(Action.status, 'halab_node1'));
  finishStop();
  await send();
  expect(events).toEqual(['node2 turned node1 off and on', 'node1 turned node2 off']);
});

it('has no PDU unless the nodes have BMCs', async () => {
  expect(await createDevice().send(buildRequest(Action.off, 'pdu_node2'))).toEqual([
    buildReply(Reply.denied),
  ]);
});

describe('with BMCs', () => {
  const createBmcs = (delaySeconds: number, overrides: Partial<FenceBackend> = {}) =>
    createDevice({ getModel: () => ({ type: 'bmc', delaySeconds }), ...overrides });

  it('lets two nodes fence each other, after the delay', async () => {
    const { port, connect, running, events } = createBmcs(0.05);
    port.push(askNode2(Action.off));
    await connect('node2').send(buildRequest(Action.off, 'halab_node1'));
    expect(running.size).toBe(3);
    await until(() => expect([...running]).toEqual(['storage']));
    expect(events).toEqual(['node1 turned node2 off', 'node2 turned node1 off']);
  });

  it('lists a PDU outlet for each node', async () => {
    const [reply] = await createBmcs(0).send(buildRequest(Action.list));
    expect(String(reply).match(/(halab|pdu)_\w+/g)).toEqual([
      ...['halab_node1', 'halab_node2', 'pdu_node1', 'pdu_node2'],
    ]);
  });

  it('fails every request to a dead BMC, but not to its PDU outlet or another BMC', async () => {
    const hasFault = (node: string, kind: string) => node === 'node2' && kind === 'fail-bmc';
    const { send, events } = createBmcs(0, { hasFault });
    for (const action of [Action.status, Action.on, Action.reboot, Action.off])
      expect(await send(askNode2(action))).toEqual([buildReply(Reply.failure)]);
    expect(events).toEqual([]);
    expect(await send(buildRequest(Action.status, 'halab_node1'))).toEqual(success);
    expect(await send(buildRequest(Action.off, 'pdu_node2'))).toEqual(success);
    expect(events).toEqual(['node1 turned node2 off']);
  });
});

it('starts a node again that reboots itself', async () => {
  const { send, events, connect } = createDevice();
  expect(await send(buildRequest(Action.reboot, 'halab_node1'))).toEqual([]);
  expect(events).toEqual(['node1 turned node1 off and on']);
  expect(await connect('node1').send(buildRequest(Action.monitor))).toEqual(success);
});

it.each([
  ['powerOff', Reply.failure, []],
  ['powerOn', Reply.success, ['node1 turned node2 off']],
])('answers a reboot whose %s fails with %i', async (step, reply, expectedEvents) => {
  const error = new Error('failed');
  const { send, events, errors } = createDevice({ [step]: () => Promise.reject(error) });
  expect(await send(askNode2(Action.reboot))).toEqual([buildReply(reply)]);
  expect({ events, errors }).toEqual({ events: expectedEvents, errors: [error] });
});

it.each(['off', 'reboot', 'on', 'status'] as const)(
  'does not let a late reply answer a newer "%s"',
  async (action) => {
    const { send, delayStop } = createDevice();
    const finishStop = delayStop();
    await send(askNode2(Action.off), buildRequest(Action[action], 'halab_storage'));
    finishStop();
    expect(await send()).toEqual([buildReply(Reply.denied)]);
  },
);

it('limits the work that a flood causes, and keeps serving', async () => {
  const { send, events } = createDevice();
  await send(Buffer.concat(Array(10_000).fill(askNode2(Action.reboot))));
  expect(events).toHaveLength(8);
  expect(await send(buildRequest(Action.monitor))).toEqual(success);
});

it('limits the replies that wait for a guest that does not read', async () => {
  const { send, port } = createDevice();
  port.cork();
  for (let count = 0; count < 500; count++) await send(buildRequest(Action.list));
  expect(port.writableLength).toBeLessThan(70_000);
});

it('does not answer a request with the reply to an earlier one that was cut short', async () => {
  for (let length = 1; length < 74; length++) {
    const { send } = createDevice();
    const bytes = [...buildRequest(Action.monitor).subarray(0, length)];
    const replies: Buffer[] = [];
    for (const byte of [...bytes, ...buildRequest(Action.off, 'halab_storage')])
      replies.push(...(await send(Buffer.of(byte))));
    expect(replies, `after ${length} bytes`).toEqual([buildReply(Reply.denied)]);
  }
});

it('survives arbitrary bytes in arbitrary chunks, and then serves a request', async () => {
  for (let seed = 0; seed < 200; seed++) {
    const random = createHash('shake128', { outputLength: 16_384 }).update(`${seed}`).digest();
    let offset = 0;
    const pick = (limit: number): number => random.readUInt8(offset++) % limit;
    const createPiece = (): Buffer => {
      const request = buildRequest(pick(9), 'halab_storage');
      request[pick(148)] = pick(256);
      const noise = random.subarray(offset, offset + pick(200));
      return [noise, request.subarray(0, pick(74)), request.subarray(0, 4)][pick(4)] ?? request;
    };
    const input = Buffer.concat([...Array.from({ length: 30 }, createPiece), Buffer.alloc(74)]);
    const { send, events, errors } = createDevice();
    for (let start = 0, end = 0; start < input.length; start = end) {
      end += 1 + pick(150);
      await send(input.subarray(start, end));
    }
    expect([...events, ...errors], `seed ${seed}`).toEqual([]);
    expect(await send(askNode2(Action.off)), `seed ${seed}`).toEqual(success);
    expect(events).toEqual(['node1 turned node2 off']);
  }
});
