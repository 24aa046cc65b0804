// A real seat whose VMs are an in-memory lab. The local spawner starts it like `halab classroom
// seat`, with `--port PORT`. Without a port, it must be forked: it then starts one more seat for
// each key that it receives, and answers with the port. Those seats share one lab.

import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { parseArgs } from 'node:util';
import { createLogger } from '../../src/classroom/log.ts';
import { startSeatServer } from '../../src/classroom/seat/server.ts';
import { labExists, writeLab } from '../../src/lab/state/lab.ts';
import { getHalabHome } from '../../src/util/paths.ts';
import { tryReadText } from '../../src/util/read-file.ts';
import { createInMemoryLab } from '../support/in-memory-lab.ts';

const { values } = parseArgs({ options: { port: { type: 'string' } } });
const home = getHalabHome();
const memory = createInMemoryLab({ machineCount: 3 });
// Keep the lab's files in the seat's own home, where they survive a restart.
memory.remove();
if (!labExists('test')) writeLab(memory.lab.state);

// A test selects the recorded state that polls return by writing its name to this file.
memory.fixture = () => tryReadText(join(home, 'fixture')) ?? 'hosts-wrong-address';

const vmFile = join(home, 'vms.json');
if (existsSync(vmFile)) {
  const { power, checkpoints } = JSON.parse(readFileSync(vmFile, 'utf8'));
  Object.assign(memory.power, power);
  for (const [name, snapshots] of checkpoints) memory.checkpoints.set(name, snapshots);
}

const startSeat = (key: string, port: number) =>
  startSeatServer({
    course: 'pacemaker',
    accelerator: 'tcg',
    labNames: { course: 'test', incidents: 'incident' },
    deps: { actions: memory.deps, watcher: memory.deps },
    address: '127.0.0.1',
    port,
    key,
    log: createLogger(join(home, 'seat.log')),
  });

const server =
  values.port === undefined
    ? null
    : await startSeat(process.env.HALAB_SEAT_KEY ?? '', Number(values.port));
process.on('message', async (key: string) =>
  process.send?.({ key, port: (await startSeat(key, 0)).port }),
);
process.once('disconnect', () => process.exit());

process.once('SIGTERM', async () => {
  await server?.close();
  const { power, checkpoints } = memory;
  writeFileSync(vmFile, JSON.stringify({ power, checkpoints: [...checkpoints] }));
  process.exit();
});
