import { afterEach, beforeEach, expect, it } from 'vitest';
import { readHelpFile } from '../../../src/cli/help-topics.ts';
import { createIsolatedHalab, type IsolatedHalab } from '../isolated-halab.ts';

let halab: IsolatedHalab;
beforeEach(() => {
  halab = createIsolatedHalab();
});
afterEach(() => halab.remove());

it.each([
  [['help'], 'halab help all'],
  [['help', 'all'], 'ssh-config'],
  [['help', 'all'], 'Help topics: lab, vagrant, boxes'],
  [['help', 'vagrant'], 'Using Vagrant with a lab'],
  [['help', 'box', 'show'], 'Usage: halab box show'],
  [['glossary', 'drill'], 'halab causes a fault'],
])('prints the matching help for halab %j', async (args, text) => {
  const { code, output } = await halab.run(...args);
  expect(output).toContain(text);
  expect(code).toBe(0);
});

it('fits the overview into 30 lines, and names only commands that exist', async () => {
  const overview = readHelpFile('overview.txt');
  expect((await halab.run('--help')).output).toBe(overview.replaceAll(/\s+/g, ' '));
  expect(overview.split('\n').length).toBeLessThanOrEqual(30);
  const commands = [...overview.matchAll(/(?: {2}|, |")halab (?:help )?([a-z]+)/g)];
  expect(commands.length).toBeGreaterThan(15);
  for (const [, name = ''] of commands)
    expect(await halab.run('help', name), name).toMatchObject({ code: 0 });
});

it('leads from "halab lesson 3" to the command that opens a lesson', async () => {
  expect(await halab.run('lesson', '3')).toMatchObject({
    code: 2,
    output: expect.stringContaining('halab learn 3'),
  });
});
