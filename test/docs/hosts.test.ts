import { spawnSync } from 'node:child_process';
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { fileURLToPath } from 'node:url';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';

const script = fileURLToPath(new URL('../../scripts/hosts.ts', import.meta.url));
const { documentOf } = (await import('../../scripts/hosts-document.ts' as string)) as {
  documentOf(yaml: string): string;
};
const list = readFileSync(new URL('../../docs/hosts.yaml', import.meta.url), 'utf8');

const hosts = (...words: string[]): { status: number | null; stderr: string } =>
  spawnSync(process.execPath, [script, ...words], { encoding: 'utf8' });

describe('the list of hosts', () => {
  let folder = '';
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'halab-hosts-'));
  });
  afterEach(() => rmSync(folder, { recursive: true }));

  /** The list with something else in one place. */
  function changed(from: RegExp, to: string): string {
    const other = list.replace(from, to);
    expect(other).not.toBe(list);
    return other;
  }

  it('is what docs/hosts.md says', () => {
    expect(hosts('--check')).toMatchObject({ status: 0, stderr: '' });
  });

  it('is told from a document that says something else', () => {
    const document = join(folder, 'hosts.md');
    writeFileSync(document, '# Hosts\n');
    const checked = hosts('--check', '--document', document);
    expect(checked.status).toBe(1);
    expect(checked.stderr).toContain('Make it anew: npm run hosts');
    expect(readFileSync(document, 'utf8')).toBe('# Hosts\n');
  });

  it('is refused with what is wrong in it, and no document is made', () => {
    const [file, document] = [join(folder, 'hosts.yaml'), join(folder, 'hosts.md')];
    writeFileSync(file, changed(/^ {4}command: .*\n/m, ''));
    const refused = hosts('--list', file, '--document', document);
    expect(refused.status).toBe(1);
    expect(refused.stderr).toContain('ran[0].command');
    expect(existsSync(document)).toBe(false);
  });

  // Not by the script: to start it eight times takes longer than all else here.
  it.each([
    ['a day to come', /^ {4}date: .*/m, '    date: 2999-01-01', 'a day that has not come yet'],
    ['a day that is none', /^ {4}date: .*/m, '    date: 2026-02-30', 'ISO date'],
    ['no day', /^ {4}date: .*\n/m, '', 'ran[0].date'],
    ['no command', /^ {4}command: .*\n/m, '', 'ran[0].command'],
    ['no version of QEMU', /qemu: \S+, /, '', 'ran[0].versions.qemu'],
    ['a version that is none', /qemu: \S+,/, 'qemu: new,', 'a version such as'],
    ['a result of other words', /^ {4}result: .*/m, '    result: fine', 'ran[0].result'],
    ['a host without a reason', /^ {4}why: .*\n/m, '', '[0].why'],
  ])('refuses an entry with %s', (_, from, to, said) => {
    expect(() => documentOf(changed(from, to))).toThrow(said);
  });
});
