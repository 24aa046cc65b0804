import { execFileSync, spawn } from 'node:child_process';
import { once } from 'node:events';
import { afterAll, beforeAll, beforeEach, expect, it } from 'vitest';
import { untilHalabEnds } from '../../src/web/terminal.ts';
import { putProgram } from '../support/fake-executable.ts';
import { until } from '../support/wait.ts';
import { type ServedDesk, serveInMemory } from './served.ts';
import { Listener, Screen, Visitor } from './visitor.ts';

let served: ServedDesk;
beforeAll(async () => {
  served = await serveInMemory();
});
afterAll(() => served.close());
beforeEach(() => {
  served.memory.power.node1 = 'running';
});

const open = (query = ''): Screen =>
  new Screen(new Visitor(served.desk).socket(`/terminal/node1${query}`));
const shows = (screen: Screen, what: RegExp): Promise<void> =>
  until(() => expect(screen.text).toMatch(what));
const tells = (screen: Screen, ...what: string[]): Promise<void> =>
  until(() => expect(screen.told.slice(-what.length)).toEqual(what));

it('has the size of the page, and takes another one', async () => {
  // What root does on the machine is done here to the terminal that is really there.
  served.memory.answer = (_, script) => {
    if (script.startsWith('stty')) execFileSync('bash', ['-c', script]);
    return { reached: true, exitCode: 0, stdout: '', stderr: '', milliseconds: 1 };
  };
  const screen = open('?columns=100&rows=30');
  await tells(screen, 'shell');
  screen.type('stty size\n');
  await shows(screen, /30 100\r\n/);
  for (const columns of [110, 120, 132]) screen.say({ resize: { columns, rows: 40 } });
  await until(() => {
    screen.type('stty size\n');
    expect(screen.text).toMatch(/40 132\r\n/);
  });
  screen.socket.close();
});

it('begins another shell when one has ended', async () => {
  const screen = open();
  await tells(screen, 'shell');
  screen.type('exit\n');
  await tells(screen, 'shell', 'shell');
  screen.type('echo $((40 + 2))\n');
  await shows(screen, /42\r\n/);
  screen.socket.close();
});

it('says that its machine is off, and comes back with it', async () => {
  served.memory.power.node1 = 'off';
  const page = new Listener(new Visitor(served.desk).socket('/live'));
  await until(() => expect(page.told.now?.now.machines[0]).toMatchObject({ power: 'off' }));
  const screen = open();
  await tells(screen, 'node1 is off (halab up turns it on).');
  served.memory.power.node1 = 'running';
  await tells(screen, 'node1 is off (halab up turns it on).', 'shell');
  screen.socket.close();
});

it('says why ssh fails, and tries again', async () => {
  const { programs } = served;
  const screen = open();
  await tells(screen, 'shell');
  putProgram(programs, 'ssh', 'echo "ssh: connect: Connection refused" >&2; exit 255');
  screen.type('exit\n');
  await tells(screen, 'node1: the connection was refused.');
  screen.socket.close();
});

it('ends its shell with the page', async () => {
  const { programs } = served;
  putProgram(programs, 'ssh', `echo /dev/pts/0; echo "process $$"; exec sleep 1000`);
  const screen = open();
  await shows(screen, /process \d+/);
  const id = Number(/process (\d+)/.exec(screen.text)?.[1]);
  expect(process.kill(id, 0)).toBe(true);
  screen.socket.close();
  await until(() => expect(() => process.kill(id, 0)).toThrow('ESRCH'));
});

it('ends ssh when halab has gone without a word, and lets it be when it ends by itself', async () => {
  const run = (...command: string[]) =>
    spawn('sh', ['-c', untilHalabEnds, 'sh', ...command], {
      stdio: ['pipe', 'ignore', 'ignore', 'pipe'],
    });
  const left = run('sleep', '1000');
  // As the kernel does at halab's death.
  left.stdio[3]?.destroy();
  expect(await once(left, 'exit')).toEqual([null, 'SIGHUP']);
  expect(await once(run('sh', '-c', 'exit 3'), 'exit')).toEqual([3, null]);
});

it('closes on who does not speak its language', async () => {
  const { socket } = open();
  socket.once('open', () => socket.send('{"resize":{"columns":-1,"rows":"; reboot"}}'));
  expect(await new Promise((resolve) => socket.once('close', resolve))).toBe(1008);
});
