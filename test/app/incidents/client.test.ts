import { spawnSync } from 'node:child_process';
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterAll, describe, expect, it } from 'vitest';
import { CLIENT_LOG, loadCountScript, parseOutages } from '../../../src/app/incidents/client.ts';
import { loadShellScript } from '../../../src/util/shell-script.ts';

describe('parseOutages', () => {
  const at = (time: string): string => `2026-01-01T10:${time}.000Z`;
  const parse = (...lines: string[]) =>
    parseOutages(lines.map((line) => `2026-01-01T10:${line} new\n`).join(''), {
      startedAt: at('01:00'),
      endedAt: at('30:00'),
      gradingPeriods: [{ from: at('20:00'), until: at('21:00') }],
    });

  it('merges consecutive failed and slow requests, and ends an outage at a success', () => {
    expect(
      parse(
        ...['01:02Z ok 1 2', '01:09Z failed 2 7', '01:29Z ok 3 20'],
        ...['01:31Z ok 4 2', '01:33Z failed 5 2'],
      ),
    ).toEqual([
      { from: at('01:02'), until: at('01:29'), seconds: 27 },
      { from: at('01:31'), until: at('01:33'), seconds: 2 },
    ]);
  });

  it('counts only the time since the ticket', () => {
    expect(parse('00:56Z failed 1 7', '01:03Z failed 2 7')).toEqual([
      { from: at('01:00'), until: at('01:03'), seconds: 3 },
    ]);
  });

  it('leaves out the time of a check, and the time after the submission', () => {
    const outages = parse(
      '20:03Z failed 1 7',
      '20:40Z failed 2 37',
      '21:02Z failed 3 22',
      '21:04Z ok 4 2',
      '30:01Z failed 5 7',
      '30:08Z failed 6 7',
    );
    expect(outages.map(({ seconds }) => seconds)).toEqual([6, 6]);
  });

  it('ignores damaged lines, and the time that the VM spent in a snapshot', () => {
    expect(parse('01:02Z failed 1 2', '01:0', 'xx failed 2 2', '09:00Z failed 3 2')).toEqual([
      { from: at('01:00'), until: at('09:00'), seconds: 4 },
    ]);
  });
});

// The scripts need bash 5, as on the VMs.
describe.skipIf(process.platform !== 'linux')('the scripts', () => {
  const dir = mkdtempSync(join(tmpdir(), 'halab-client-'));
  afterAll(() => rmSync(dir, { recursive: true }));

  /** Runs a script with temporary files in place of the client's log and its `read` script. */
  function run(script: string, log: string, read = '') {
    writeFileSync(join(dir, 'log'), log);
    writeFileSync(join(dir, 'read'), read);
    return spawnSync('bash', ['-c', script.replaceAll(CLIENT_LOG, 'log')], {
      cwd: dir,
      encoding: 'utf8',
    });
  }

  const log = 'T ok 1 2\nT failed 2 2\nT ok 3 2\n';

  it.each([
    ['every acknowledged record is stored', log, 'seq 3', 0],
    ['only an unacknowledged record is missing', log, 'echo 1; echo 3', 0],
    ['a record is only part of a stored line', log, 'echo 1; echo 33', 1],
    ['a crash left NUL bytes in the file', log, String.raw`printf '1\n\0\0%s\n' 3`, 0],
    ['the service has no records', log, 'true', 2],
    ['no record was acknowledged', 'T failed 2 2\n', 'echo 2', 0],
  ])('counts the lost records if %s', (_, clientLog, read, lost) => {
    expect(run(loadCountScript('.', 'log'), clientLog, read)).toMatchObject({
      status: 0,
      stdout: `lost ${lost}\n`,
    });
  });

  it('prints no count if the records cannot be read', () => {
    expect(run(loadCountScript('.', 'log'), log, 'seq 3; false')).toMatchObject({
      status: 1,
      stdout: '',
    });
  });

  it('counts the client as served only if its latest record is acknowledged and recent', () => {
    const now = Date.now();
    // A record from the future stays recent however slow this host is.
    const recent = `T ok ${now + 3_600_000} 2\n`;
    const logs = [recent, `${recent}T failed ${now} 2\n`, `T ok ${now - 32_000} 2\n`, ''];
    expect(
      logs.map(
        (text) => run(loadShellScript('app/incidents/scripts/check-served.sh'), text).status,
      ),
    ).toEqual([0, 1, 1, 1]);
  });
});
