// A real seat for the course "shop", with two in-memory labs. Like real VMs, their state outlives
// this process. It is kept in the directory of the first argument, which is not on the full disk.

import {
  appendFileSync,
  existsSync,
  mkdirSync,
  readFileSync,
  renameSync,
  rmSync,
  writeFileSync,
} from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { deserialize, serialize } from 'node:v8';
import { defaultHandleDeps, type HandleDeps } from '../../../src/app/lab/handle.ts';
import { createLogger } from '../../../src/classroom/log.ts';
import { startSeatServer } from '../../../src/classroom/seat/server.ts';
import { linkSharedContent } from '../../../src/classroom/shared-content.ts';
import { getAddedBoxDir, getCurrentBox } from '../../../src/lab/box/box.ts';
import { type Lab, type LabState, labExists, writeLab } from '../../../src/lab/state/lab.ts';
import { getHalabHome } from '../../../src/util/paths.ts';
import { createImageLab } from '../../app/images/in-memory-images.ts';
import { simulateShop } from '../../support/shop-cluster.ts';
import { host } from './simulated-host.ts';

const [vmsDir = '', , port] = process.argv.slice(2);
const dir = join(vmsDir, basename(dirname(getHalabHome())));
mkdirSync(dir, { recursive: true });
linkSharedContent();

function createLab(name: string, state: Partial<LabState>) {
  const { memory, context } = createImageLab({ machineCount: 3, course: 'shop', ...state });
  memory.remove();
  if (!labExists(name)) writeLab({ ...memory.lab.state, name });
  const [file, typedFile] = [join(dir, name), join(dir, `${name}.typed`)];
  const { power, executedScripts, checkpoints } = memory;
  if (existsSync(file)) {
    const saved = deserialize(readFileSync(file));
    Object.assign(power, saved.power);
    Object.assign(executedScripts, saved.executedScripts);
    for (const [key, snapshots] of saved.checkpoints) checkpoints.set(key, snapshots);
  }
  let stored: Buffer = Buffer.alloc(0);
  memory.onCrashPoint = () => {
    // The day "types" a command on node1 by creating a file, and sees that the file disappears.
    const typed = existsSync(typedFile) ? [readFileSync(typedFile, 'utf8')] : [];
    executedScripts.node1 = [...(executedScripts.node1 ?? []), ...typed];
    const current = serialize({ power, executedScripts, checkpoints });
    if (current.equals(stored)) return;
    stored = current;
    writeFileSync(`${file}.new`, current);
    renameSync(`${file}.new`, file);
    if (typed.length > 0) rmSync(typedFile);
  };
  const shop = simulateShop(memory, () =>
    executedScripts.node1?.includes('name-cluster') ? [] : ['test-name'],
  );
  const { respond } = memory;
  memory.respond = (machine, script) => {
    if (script.startsWith('systemctl poweroff')) power[machine] = 'off';
    return respond(machine, script);
  };
  return { memory, context, shop };
}

const course = createLab('test', {});
const incidents = createLab('incident', { purpose: 'incidents' });
const boxDir = getAddedBoxDir(getCurrentBox().name);
mkdirSync(boxDir, { recursive: true });
for (const name of ['box.img', 'vmlinuz', 'initrd.img', 'metadata.json'])
  appendFileSync(join(boxDir, name), '');

const select = ({ state }: Lab) => (state.name === 'test' ? course : incidents).context;
const deps: HandleDeps = Object.assign(defaultHandleDeps, {
  createEngine: (lab: Lab) => select(lab).handleDeps.createEngine(lab),
  createShell: (lab: Lab) => select(lab).handleDeps.createShell(lab),
  createConnections: (lab: Lab) => select(lab).handleDeps.createConnections(lab),
  findAccelerator: course.context.handleDeps.findAccelerator,
});
host.context = {
  ...course.context,
  handleDeps: deps,
  deps: { ...deps, runVagrant: (lab, ...args) => select(lab).deps.runVagrant(lab, ...args) },
};
host.simulate = (...args) =>
  (course.memory.power.storage === 'running' ? course : incidents).shop.simulateCluster(...args);

const log = createLogger(join(dir, 'seat.log'));
process.on('uncaughtExceptionMonitor', (error) => log.fatal({ err: error }, 'seat crashed'));
const server = await startSeatServer({
  course: 'shop',
  accelerator: 'tcg',
  labNames: { course: 'test', incidents: 'incident' },
  deps: { actions: deps, watcher: deps },
  address: '127.0.0.1',
  port: Number(port),
  key: process.env.HALAB_SEAT_KEY ?? '',
  log,
});
process.once('SIGTERM', async () => {
  await server.close();
  process.exit();
});
