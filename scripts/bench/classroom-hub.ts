// A hub whose seats have in-memory labs, in a process of its own so that its memory can be measured.
// classroom.ts forks it with the number of seats, and the number of them that get their own process.

import { fork } from 'node:child_process';
import { setPriority } from 'node:os';
import { join } from 'node:path';
import { loadCatalog } from '../../src/classroom/hub/catalog.ts';
import { parseTrustedProxies } from '../../src/classroom/hub/client-address.ts';
import { startHub } from '../../src/classroom/hub/server.ts';
import { createClassroomState } from '../../src/classroom/hub/state.ts';
import { createLogger } from '../../src/classroom/log.ts';
import type { SeatAddress, SeatIdentity } from '../../src/classroom/spawners/spawner.ts';
import { getHalabHome } from '../../src/util/paths.ts';

const [seatProgram = '', seatCount, processCount] = process.argv.slice(2);
const SHARED_PROCESSES = 10;
const workers = new Map<number, ReturnType<typeof fork>>();
const addresses = new Map<number, Promise<SeatAddress>>();

function startSeat({ number, key }: SeatIdentity): Promise<SeatAddress> {
  const isShared = number > Number(processCount);
  const index = isShared ? Number(processCount) + 1 + (number % SHARED_PROCESSES) : number;
  const env = { ...process.env, HALAB_HOME: join(getHalabHome(), `seat-${index}`) };
  const worker = workers.get(index) ?? fork(seatProgram, { env }).setMaxListeners(0);
  workers.set(index, worker);
  // Real seats have CPUs of their own, so these must not starve the hub and the measured seats.
  if (isShared) setPriority(worker.pid as number, 10);
  worker.send(key);
  return new Promise((resolve) =>
    worker.on('message', (answer: { key: string; port: number }) => {
      if (answer.key === key) resolve({ host: '127.0.0.1', port: answer.port });
    }),
  );
}

const course = 'pacemaker';
const placement = { kind: 'shared-account', dir: getHalabHome() } as const;
const state = createClassroomState({ id: 'bench', course, placement, firstLesson: 'node-setup' });
await startHub({
  state,
  catalog: await loadCatalog(course),
  spawner: {
    start(seat) {
      const address = addresses.get(seat.number) ?? startSeat(seat);
      addresses.set(seat.number, address);
      return address;
    },
    // The benchmark neither suspends nor removes a seat. The workers exit with this process.
    stop: async () => {},
    restart: async () => {},
    list: async () => [],
    remove: async () => {},
  },
  log: createLogger(join(getHalabHome(), 'hub.log')),
  listenAddress: { address: '127.0.0.1', port: 0, pem: null },
  maxSeats: Number(seatCount),
  warmSeats: 0,
  parallelJobs: 10,
  idleMs: Number.POSITIVE_INFINITY,
  oidc: null,
  // The clients share their connections, as those behind a proxy do.
  trustedProxies: parseTrustedProxies(['127.0.0.1']),
  pageDir: getHalabHome(),
});
process.send?.(state);
process.once('disconnect', () => process.exit());
