// The desk with machines in memory, to try its page in a browser without a lab:
//   node test/web/try.ts [PORT [STATE]]
// STATE is a name from test/fixtures; a line on standard input changes it. Ctrl-C ends it.

import { createInterface } from 'node:readline';
import { fileURLToPath } from 'node:url';
import { createServer } from 'vite';

const here = (path) => fileURLToPath(new URL(path, import.meta.url));
const [port = '0', state = 'vip-started'] = process.argv.slice(2);
const modules = await createServer({
  configFile: false,
  appType: 'custom',
  server: { middlewareMode: true, ws: false, watch: null },
});
const { serveInMemory } = await modules.ssrLoadModule(here('served.ts'));
const served = await serveInMemory({
  ...{ port: Number(port), state, second: 1000 },
  page: here('../../dist/web/page'),
});
console.log(served.desk.address);
const lines = createInterface({ input: process.stdin });
lines.on('line', (line) => {
  // "node2 off", or the name of a recorded state.
  const [name = '', power] = line.trim().split(' ');
  if (power === undefined) served.memory.recorded = () => name;
  else served.memory.power[name] = power;
});
process.once('SIGINT', async () => {
  lines.close();
  await served.close();
  await modules.close();
});
