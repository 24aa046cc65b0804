// A real hub for the course "shop", in a process of its own so that day.ts can kill it.

import { join } from 'node:path';
import { loadCatalog } from '../../../src/classroom/hub/catalog.ts';
import { startHub } from '../../../src/classroom/hub/server.ts';
import { type ClassroomState, readClassroomState } from '../../../src/classroom/hub/state.ts';
import { createLogger } from '../../../src/classroom/log.ts';
import { shareHubAccount } from '../../../src/classroom/spawners/accounts.ts';
import { createLocalSpawner, getSeatDir } from '../../../src/classroom/spawners/local.ts';

const [seatProgram = '', seatsDir = '', vmsDir = '', seatCount] = process.argv.slice(2);
const state = readClassroomState() as ClassroomState;
await startHub({
  state,
  catalog: await loadCatalog(state.course),
  spawner: createLocalSpawner({
    dir: seatsDir,
    command: [process.execPath, seatProgram, vmsDir],
    confine: (number) => shareHubAccount(getSeatDir(seatsDir, number)),
  }),
  log: createLogger(join(vmsDir, 'hub.log')),
  listenAddress: { address: '127.0.0.1', port: Number(new URL(state.url).port), pem: null },
  maxSeats: Number(seatCount),
  warmSeats: 0,
  parallelJobs: Math.ceil(Number(seatCount) / 3),
  idleMs: Number.POSITIVE_INFINITY,
  oidc: null,
  trustedProxies: [],
  pageDir: vmsDir,
});
