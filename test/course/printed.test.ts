import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { dirname, join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { commandsFor, commandsIn, withoutCommands } from '../../src/course/printed.ts';
import { shellQuote } from '../../src/util/quote.ts';

/** A block of code after a sentence. */
const behind = (sentence: string, ...lines: string[]): string =>
  [sentence, '', '```', ...lines, '```', ''].join('\n');

/** Where each command is typed, and what. */
const typed = (markdown: string): string[] =>
  commandsIn(markdown).map(({ on, command }) => `${on}: ${command}`);

describe('the machine', () => {
  it('is the one that the prompt names', () => {
    expect(typed(behind('Look:', 'node2$ uptime', 'storage$ date'))).toEqual([
      'node2: uptime',
      'storage: date',
    ]);
  });

  it.each([
    ['On *every* machine:', 'all'],
    ['On both nodes:', 'nodes'],
    ['You need it on the node that has the disk. With pcs:', 'active'],
    ['On the node in standby; on both nodes it does no harm:', 'nodes'],
    ['Both nodes have a half. On the node without the service:', 'idle'],
  ])('with a bare prompt is what the sentence names: %s', (sentence, on) => {
    expect(typed(behind(sentence, '$ uptime'))).toEqual([`${on}: uptime`]);
  });

  it('is each node where the block shows the first and the sentence says both', () => {
    expect(typed(behind('Then, on **both** nodes:', 'node1$ uptime'))).toEqual(['nodes: uptime']);
    expect(typed(behind('On both nodes:', 'node1$ uptime', 'node2$ uptime'))).toEqual([
      'node1: uptime',
      'node2: uptime',
    ]);
  });

  it('is the other one too where the text says so', () => {
    const text = `${behind('Log in:', 'node1$ a', 'node1$ b')}\n(It may complain.) The same on node2.`;
    expect(typed(text)).toEqual(['node1: a', 'node1: b', 'node2: a', 'node2: b']);
  });
});

describe('a command', () => {
  it('goes on after a backslash, a bar and &&, and to the end of a here-document', () => {
    const lines = ['node1$ a \\', '    b |', '    c &&', '    d', 'node1$ tee f <<END', 'x', 'END'];
    expect(commandsIn(behind('Type:', ...lines)).map(({ command }) => command)).toEqual([
      'a \\\n    b |\n    c &&\n    d',
      'tee f <<END\nx\nEND',
    ]);
  });

  it('has what it shows, and what is typed into it', () => {
    const session = ['node1$ sudo crm configure', 'crm(live/node1)configure# commit'];
    expect(commandsIn(behind('Type:', 'node1$ date', 'Monday', ...session))).toMatchObject([
      { command: 'date', shown: ['Monday'], input: null },
      { command: 'sudo crm configure', shown: [], input: 'commit\n' },
    ]);
  });

  it('that opens an editor is given the block after it, on each machine where it was opened', () => {
    const text =
      behind('Edit:', 'node1$ sudo nano /etc/a', 'node2$ sudo nano /etc/a') + behind('with:', 'b');
    expect(commandsIn(text)).toMatchObject([
      { on: 'node1', command: 'sudo tee /etc/a > /dev/null', input: 'b\n' },
      { on: 'node2', command: 'sudo tee /etc/a > /dev/null', input: 'b\n' },
    ]);
  });

  it('writes a file that the sentence names, unless pcs is about to make it', () => {
    const file = behind('Add this to `/etc/a` on every machine:', 'b');
    expect(commandsIn(file)).toMatchObject([
      { on: 'all', command: 'sudo tee -a /etc/a > /dev/null', input: 'b\n', flavour: null },
    ]);
    const withPcs = `${file}${behind('or', 'node1$ sudo pcs setup --conf=/etc/a')}`;
    expect(commandsIn(withPcs).map(({ flavour }) => flavour)).toEqual(['crmsh', 'pcs']);
  });

  it('is none where a file is only shown', () => {
    expect(commandsIn(behind('It looks like this:', 'a b c'))).toEqual([]);
  });

  it('that edits a resource does what the sentence says', () => {
    const text = 'Or `sudo crm configure edit apache`, and add `x=y` to the line of the monitor.';
    expect(commandsIn(text)).toEqual([]);
    const [edit] = commandsIn(text, { inSentences: true });
    expect(edit?.flavour).toBe('crmsh');
    // In place of crm, a shell that has its editor change a resource as crm shows it.
    const crm = `printf '%s\\n' '  op monitor a=b \\' '  op start a=b' > "$0"; eval "$EDITOR $0"; cat "$0"`;
    const script = `sudo() { export "$1"; bash -c ${shellQuote(crm)} "$file"; }; script() { eval "$4"; }; ${edit?.command}`;
    const file = join(mkdtempSync(join(tmpdir(), 'halab-edit-')), 'apache');
    const { stdout } = spawnSync('bash', ['-c', script], {
      env: { ...process.env, file },
      encoding: 'utf8',
    });
    rmSync(dirname(file), { recursive: true });
    expect(stdout).toBe('  op monitor x=y a=b \\\n  op start a=b\n');
  });
});

describe('the tool', () => {
  const text =
    behind('With pcs:', 'node1$ sudo pcs status') +
    behind('or with crmsh, by hand:', 'node1$ sudo tee /etc/a') +
    behind('Then with either tool:', 'node1$ sudo crm_mon -1');

  it('is that of the command, or of the sentence before it', () => {
    expect(commandsFor(text, 'pcs').map(({ command }) => command)).toEqual([
      'sudo pcs status',
      'sudo crm_mon -1',
    ]);
    expect(commandsFor(text, 'crmsh').map(({ command }) => command)).toEqual([
      'sudo tee /etc/a',
      'sudo crm_mon -1',
    ]);
  });

  it('may have nothing to type', () => {
    expect(withoutCommands(text)).toEqual([]);
    expect(withoutCommands(behind('Look:', 'node1$ sudo crm_mon -1'))).toEqual([]);
    expect(withoutCommands(behind('Look:', 'node1$ sudo pcs status'))).toEqual(['crmsh']);
    expect(withoutCommands('Type `sudo pcs status`.')).toEqual(['pcs', 'crmsh']);
  });
});
