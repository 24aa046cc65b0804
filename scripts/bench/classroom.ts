// Measures the classroom. The joins from the warm pool and the echo use real VMs. The figures for 30
// and 300 learners use the real hub and real desks over in-memory labs.

import { fork } from 'node:child_process';
import { once } from 'node:events';
import { mkdtempSync, readFileSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { WebSocket } from 'ws';
import { $ } from 'zx';
import {
  countFittingSeats,
  getSeatLimits,
  readHostResources,
} from '../../src/classroom/capacity.ts';
import { type ClassroomState, readClassroomState } from '../../src/classroom/hub/state.ts';
import { getHubTlsOptions } from '../../src/classroom/seat/tls.ts';
import { findFreePorts } from '../../src/lab/ssh/ports.ts';
import { defaultTopology } from '../../src/lab/state/topology.ts';
import { getHalabHome, mainScript } from '../../src/util/paths.ts';
import { waitFor } from '../../src/util/wait.ts';
import { HubClient } from '../../test/classroom/client.ts';
import { assertNoClassroom, startHubProcess } from '../../test/classroom/hub-process.ts';
import { buildPrograms } from '../../test/support/build-programs.ts';
import { TerminalClient } from '../../test/web/client.ts';
import { type BenchOptions, measureAlternately, measureMs } from './measure.ts';

const MIN_REAL_LABS = 3;
const KEYSTROKES = 200;

async function until(condition: () => boolean): Promise<void> {
  const options = { timeoutMs: 900_000, intervalMs: 20 };
  if ((await waitFor(() => condition() || null, options)) === null)
    throw new Error(`Timed out: ${condition}`);
}

const get95thPercentile = (numbers: readonly number[]): number =>
  numbers.toSorted((a, b) => a - b)[Math.ceil(numbers.length * 0.95) - 1] ?? Number.NaN;

async function openBoard({ url, instructorToken, joinCode }: ClassroomState) {
  const instructor = await new HubClient(url).signIn({ instructorToken });
  const rows = instructor.followBoard();
  const countReady = (): number =>
    Object.values(rows).filter((row) => row?.phase === 'ready').length;
  const joinClass = (name: string) => new HubClient(url).signIn({ joinCode, name });
  return { instructor, rows, countReady, joinClass };
}

/** Reconnects as the page does, because the hub gives up on a seat that answers too late. */
const openDesk = (learner: HubClient): Promise<unknown> =>
  new Promise((resolve) => {
    const reconnect = () => setTimeout(() => resolve(openDesk(learner)), 1000);
    const socket = learner.socket('api/events').once('close', reconnect);
    socket.once('message', () => resolve(socket.off('close', reconnect)));
  });

/** Returns the ratio of a keystroke's echo through the gateway to one straight from the seat. */
export async function benchClassroom({ print }: BenchOptions): Promise<number> {
  const programs = await buildPrograms({
    seat: 'test/classroom/seat-main',
    hub: 'scripts/bench/classroom-hub',
  });
  try {
    await benchInMemory(programs, { seats: 30, processes: 30 }, print);
    await benchInMemory(programs, { seats: 300, processes: 10 }, print);
  } finally {
    rmSync(programs, { recursive: true });
  }
  return benchRealLabs(print);
}

async function benchInMemory(
  programs: string,
  { seats, processes }: { seats: number; processes: number },
  print: BenchOptions['print'],
): Promise<void> {
  const home = mkdtempSync(join(tmpdir(), 'halab-bench-'));
  const args = [join(programs, 'seat.js'), String(seats), String(processes)];
  const hub = fork(join(programs, 'hub.js'), args, {
    execArgv: [],
    env: { ...process.env, HALAB_HOME: home },
  });
  const clients: HubClient[] = [];
  try {
    const { instructor, rows, countReady, joinClass } = await openBoard(
      (await once(hub, 'message'))[0],
    );
    clients.push(instructor);
    const joinMs = await measureMs(async () => {
      for (let number = 1; number <= seats; number += 1)
        clients.push(await joinClass(`Learner ${number}`));
    });
    const learners = clients.slice(1);
    for (const learner of learners) learner.followSeat();
    const readyMs = joinMs + (await measureMs(() => until(() => countReady() === seats)));
    await Promise.all(learners.map(openDesk));
    const updatesMs: number[] = [];
    // These learners share no lab, so each hint changes only one row.
    for (const [index, learner] of learners.slice(0, 10).entries()) {
      await learner.post('api/actions/hint', { lesson: 'node-setup', task: 'names' });
      updatesMs.push(
        await measureMs(() => until(() => rows[index + 1]?.activity?.hintsUsed === 1)),
      );
    }
    const peakKiB = Number(
      /VmHWM:\s*(\d+)/.exec(readFileSync(`/proc/${hub.pid}/status`, 'utf8'))?.[1],
    );
    print(`In-memory labs, ${seats} desks, ${processes} of them in a process of their own:`);
    print(
      `  all joined after ${(joinMs / 1000).toFixed(1)} s, all ready after ${(readyMs / 1000).toFixed(1)} s`,
    );
    print(`  slowest of 10 board updates: ${Math.max(...updatesMs).toFixed(0)} ms (target 2000)`);
    print(`  peak memory of the hub: ${((peakKiB * 1024) / 1e6).toFixed(0)} MB (target 300)`);
  } finally {
    for (const client of clients) client.closeSockets();
    hub.disconnect();
    await once(hub, 'exit');
    rmSync(home, { recursive: true, maxRetries: 10 });
  }
}

async function benchRealLabs(print: BenchOptions['print']): Promise<number> {
  assertNoClassroom();
  const host = readHostResources(getHalabHome());
  const seats = Math.min(countFittingSeats(host, getSeatLimits(defaultTopology)), host.cpus);
  const [port = 0] = await findFreePorts(1);
  const hub = await startHubProcess('--seats', seats, '--warm', seats, '--port', port);
  const { instructor, rows, countReady, joinClass } = await openBoard(
    readClassroomState() as ClassroomState,
  );
  const clients = [instructor];
  try {
    const joinsMs: number[] = [];
    while (joinsMs.length < Math.max(seats, MIN_REAL_LABS)) {
      // On a small host, later joins get a new lab in the place of an earlier one.
      if (joinsMs.length >= seats) {
        await instructor.command({ kind: 'remove', seat: rows[1]?.id ?? '' });
        await until(() => rows[1]?.name === null);
      }
      await until(() => countReady() === seats);
      joinsMs.push(
        await measureMs(async () => {
          const learner = await joinClass('Learner');
          clients.push(learner);
          const terminal = new TerminalClient(learner.socket('api/terminals/node1'));
          await until(() => /\$ /.test(terminal.text));
        }),
      );
    }
    print(`Real VMs, ${seats} labs at a time:`);
    print(
      `  join to a prompt: ${joinsMs.map((ms) => (ms / 1000).toFixed(1)).join(', ')} s (target 5)`,
    );
    return await benchEcho(clients.at(-1) as HubClient, print);
  } finally {
    for (const client of clients) client.closeSockets();
    hub.kill('SIGKILL');
    await once(hub, 'exit');
    await $`${process.execPath} ${mainScript} classroom destroy --yes`.quiet();
  }
}

/** Types into the same shell through the gateway and straight at the seat, in turns. */
async function benchEcho(learner: HubClient, print: BenchOptions['print']): Promise<number> {
  const view = learner.followSeat();
  await until(() => view.number !== undefined);
  const { seats, placement } = readClassroomState() as ClassroomState;
  const { key = '' } = seats.find(({ number }) => number === view.number) ?? {};
  const processFile = join(
    'dir' in placement ? placement.dir : '',
    `${view.number}`,
    'process.json',
  );
  const { port } = JSON.parse(readFileSync(processFile, 'utf8'));
  const address = `wss://127.0.0.1:${port}/terminals/node1?role=learner`;
  const terminals = [
    new TerminalClient(new WebSocket(address, getHubTlsOptions(key) as object)),
    new TerminalClient(learner.socket('api/terminals/node1')),
  ] as const;
  await until(() => terminals.every(({ bytes }) => bytes > 0));
  const [directMs, gatewayMs] = await measureAlternately(
    KEYSTROKES,
    terminals,
    async (terminal) => {
      const allEchoed = Promise.all(terminals.map(({ socket }) => once(socket, 'message')));
      const echoMs = await measureMs(() => {
        terminal.type('#');
        return once(terminal.socket, 'message');
      });
      await allEchoed;
      return echoMs;
    },
  );
  terminals[0].socket.terminate();
  const [direct, gateway] = [get95thPercentile(directMs), get95thPercentile(gatewayMs)];
  print(
    `  echo, 95th percentile: ${direct.toFixed(1)} ms from the seat, ${gateway.toFixed(1)} ms through the gateway (target: 10 ms more)`,
  );
  return gateway / direct;
}
