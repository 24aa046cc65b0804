import { readdirSync, readFileSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it, vi } from 'vitest';
import { messages } from '../../src/app/live/messages.ts';
import { buildProgram } from '../../src/cli/program.ts';
import { hasHostCommand } from '../../src/course/text/host-commands.ts';
import { packageRoot } from '../../src/util/paths.ts';
import { adaptAdvice } from '../../src/web/advice.ts';

const { hostOnly } = messages.advice;

it.each([
  ['halab --lab a reset drbd', 'Use the button "Reset this lesson".'],
  [
    'node1 is off. To start it, run "halab up".',
    'node1 is off. To start it, use the button "Start the machines".',
  ],
  ['Try again: npm start -- --lab a check', 'Try again: use the button "Check".'],
  [
    'Run "halab shell node1 -- sudo dmesg", then run the failed command again.',
    'Use "sudo dmesg" in the terminal of node1, then try again.',
  ],
  ['halab challenge start', 'Use the button "Start the challenge".'],
  ['Inspect it with "halab status".', 'Inspect it with the lab status.'],
  ['It failed. Run "halab doctor". Or run: halab destroy', `It failed. ${hostOnly}`],
  ['Set HALAB_HOME to another directory.', hostOnly],
])('adapts %j to the page', (next, expected) => {
  expect(adaptAdvice({ errors: [{ next, exitCode: 3 }] })).toEqual({
    errors: [{ next: expected, exitCode: 3 }],
  });
});

it("leaves other sentences and a course's text unchanged", () => {
  const data = { note: 'halab checks the halab box.\n\n  Wait.', hint: 'Run the command again.' };
  expect(adaptAdvice(data)).toEqual(data);
});

it('removes every command of the CLI', () => {
  const commands = buildProgram('0', vi.fn()).commands.map((command) => `halab ${command.name()}`);
  expect(commands.filter((command) => adaptAdvice(`Run: ${command}`).includes(command))).toEqual(
    [],
  );
});

it('removes the command from every message in the source', () => {
  const src = join(packageRoot, 'src');
  const texts = readdirSync(src, { recursive: true, encoding: 'utf8' })
    .filter((path) => path.endsWith('.ts') && !path.startsWith('cli'))
    .flatMap((path) => readFileSync(join(src, path), 'utf8').split('\n'))
    .map((line) =>
      line.replace(
        /\$\{halab(?:Command\([^,]+, |\()['`]([a-z].*?)['`]\)\}/g,
        'halab --lab mine $1',
      ),
    )
    .flatMap((line) => /`(.*--lab mine.*)`/.exec(line)?.[1] ?? []);
  expect(texts.length).toBeGreaterThan(50);
  expect(adaptAdvice(texts).filter((text) => text.includes('--lab mine'))).toEqual([]);
});

it("has no host command among the page's own messages", () => {
  const { watch: _, ...shown } = messages;
  // In a classroom, the page shows `askInstructor` in place of this message.
  const { openDesk: __, ...incidents } = shown.incidents;
  const source = JSON.stringify({ ...shown, incidents }, (_key, value) =>
    typeof value === 'function' ? String(value) : value,
  );
  expect(source).not.toContain('halabCommand');
  expect(hasHostCommand(source)).toBe(false);
});
