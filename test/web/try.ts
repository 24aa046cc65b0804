// Serves the built web UI for an in-memory lab, to work on the page without VMs:
//   node test/web/try.ts [PORT [FIXTURE]]
// FIXTURE names a recorded state in test/fixtures. While the server runs, enter another fixture
// name, or a VM and a power state such as "node2 off". Ctrl-C stops the server.

import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import type { PowerState } from '../../src/lab/engine/engine.ts';
import { serveInMemory } from './in-memory-server.ts';

const [port = '0', fixture = 'vip-started'] = process.argv.slice(2);
const served = await serveInMemory({
  port: Number(port),
  fixture,
  secondMs: 1000,
  pageDir: fileURLToPath(new URL('../../dist/web/page', import.meta.url)),
});
console.log(served.server.url);
const lines = createInterface({ input: process.stdin });
lines.on('line', (line) => {
  const [name = '', power] = line.trim().split(' ');
  if (power === undefined) served.memory.fixture = () => name;
  else served.memory.power[name] = power as PowerState;
});
process.once('SIGINT', async () => {
  lines.close();
  await served.close();
});
