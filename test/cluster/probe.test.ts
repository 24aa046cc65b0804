import { execFileSync, spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, rmSync, statSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { probeScript, readSections, type Section, standardUnits } from '../../src/cluster/probe.ts';
import { putProgram } from '../support/fake-executable.ts';

/** Seconds for who does not hang, however much else there is to do. */
const limits = { each: 60, all: 300 };
/** For who hangs: the others must come to their end in them, too. */
const short = { each: 3, all: 60 };

describe('probeScript', () => {
  it.each(['cups', 'a b.service', "x'; rm -rf /; '.service", '$(id).service', ''])(
    'refuses the unit %j',
    (unit) => {
      expect(() =>
        probeScript(
          't',
          { units: [unit], commands: [], ring: true, follower: false, fencing: false },
          limits,
        ),
      ).toThrow('is not a systemd unit');
    },
  );

  it('takes template instances and escaped names', () => {
    expect(
      probeScript(
        't',
        {
          units: ['drbd@r0.service', 'srv-my\\x20data.mount'],
          commands: [],
          ring: true,
          follower: false,
          fencing: false,
        },
        limits,
      ),
    ).toContain("'drbd@r0.service'");
  });
});

describe('readSections', () => {
  const output =
    'one\n\n@@halab-t first 0\n\n@@halab-t empty 2\n@@halab-other fake 0\ntail\n@@halab-t last 137';
  it('takes the output apart at its own marks alone', () => {
    expect(Object.fromEntries(readSections(output, 't'))).toEqual({
      first: { text: 'one\n', exitCode: 0 },
      empty: { text: '', exitCode: 2 },
      last: { text: '@@halab-other fake 0\ntail', exitCode: 137 },
    });
  });

  it('leaves out what was cut off', () => {
    expect([...readSections(output.slice(0, output.indexOf('tail')), 't').keys()]).toEqual([
      'first',
      'empty',
    ]);
    expect(readSections('bash: not found', 't').size).toBe(0);
  });
});

// The script is for the machines of a lab, which are Linux with bash 5.
describe.skipIf(process.platform !== 'linux')('the script', () => {
  let tools: string;
  const tool = (name: string, body: string): void => putProgram(tools, name, body);
  beforeEach(() => {
    tools = mkdtempSync(join(tmpdir(), 'halab-probe-'));
    tool('ip', 'echo "[]"');
    tool('systemctl', 'echo "cups.service loaded active running CUPS"');
  });
  afterEach(() => rmSync(tools, { recursive: true }));

  it('runs the commands alone for who wants nothing else', () => {
    const all = { units: [], commands: ['echo yes'], ring: true, follower: false, fencing: true };
    const input = probeScript('t', { ...all, answersOnly: true }, limits);
    const sections = readSections(execFileSync('bash', { input, encoding: 'utf8' }), 't');
    expect([...sections.keys()]).toEqual(['clock.start', 'hostname', 'answer.0', 'clock.end']);
    expect(sections.get('answer.0')).toEqual({ text: 'yes\n', exitCode: 0 });
  });

  let stderr: string;
  const probe = (
    commands: readonly string[] = [],
    within = limits,
  ): ReturnType<typeof readSections> => {
    const result = spawnSync('bash', ['-s'], {
      input: probeScript(
        't',
        { units: standardUnits, commands, ring: true, follower: false, fencing: false },
        within,
      ),
      env: { ...process.env, PATH: `${tools}:${process.env.PATH}` },
      encoding: 'utf8',
    });
    stderr = result.stderr;
    return readSections(result.stdout, 't');
  };

  it('reads clock, name, files and units, and is silent on stderr', () => {
    const before = Date.now();
    const sections = probe();
    expect(stderr).toBe('');
    const start = Number(sections.get('clock.start')?.text) * 1000;
    const end = Number(sections.get('clock.end')?.text) * 1000;
    expect(start).toBeGreaterThanOrEqual(before - 1);
    expect(end).toBeGreaterThanOrEqual(start);
    expect(sections.get('hostname')?.text.trim()).toBe(
      execFileSync('uname', ['-n'], { encoding: 'utf8' }).trim(),
    );
    expect(sections.get('addresses')).toEqual({ text: '[]\n', exitCode: 0 });
    expect(sections.get('mounts')?.text).toContain('/proc proc ');
    expect(sections.get('units.loaded')?.text).toContain('cups.service');
    const asked = sections.get('units.enabled')?.text.trim().split('\n') ?? [];
    expect(asked.map((line) => line.split(' ')[0])).toEqual(standardUnits);
  });

  it('ends a command that hangs, and goes on with the others', () => {
    tool('ip', 'exec sleep 600');
    const sections = probe([], short);
    expect(sections.get('addresses')?.exitCode).toBe(137);
    expect(sections.get('units.loaded')?.exitCode).toBe(0);
    expect(sections.has('clock.end')).toBe(true);
  });

  it('keeps the exit code and the message of a command that fails', () => {
    tool('ip', 'echo "RTNETLINK answers: no" >&2; exit 3');
    expect(probe().get('addresses')).toEqual({ text: 'RTNETLINK answers: no\n', exitCode: 3 });
  });

  it('runs the commands of checks, and leaves out those for other machines', () => {
    const commands = ['echo "it\'s $((1 + 1))"; echo no >&2; exit 3', '', 'sleep 600; true'];
    const sections = probe(commands, short);
    expect(sections.get('answer.0')).toEqual({ text: "it's 2\nno\n", exitCode: 3 });
    expect(sections.has('answer.1')).toBe(false);
    expect(sections.get('answer.2')?.exitCode).toBe(137);
    expect(sections.has('clock.end')).toBe(true);
  });

  describe('what crm_mon has said', () => {
    const first = '<last_update time="now" origin="node1"/>';
    const cib = (text: string, code = 0): void => tool('cibadmin', `echo '${text}'; exit ${code}`);
    const mon = (text: string, code = 0): void => tool('crm_mon', `echo '${text}'; exit ${code}`);
    /** A look at a machine whose /run and control groups are in the test's folder, with Pacemaker running. */
    const status = (): Section | undefined => {
      mkdirSync(join(tools, 'system.slice/pacemaker.service'), { recursive: true });
      const options = { units: [], commands: [], ring: false, follower: false, fencing: false };
      const input = probeScript('t', options, limits)
        .replaceAll('/sys/fs/cgroup', tools)
        .replace('/run/halab-status', join(tools, 'kept'));
      const env = { ...process.env, PATH: `${tools}:${process.env.PATH}` };
      return readSections(execFileSync('bash', { input, env, encoding: 'utf8' }), 't').get(
        'crm_mon',
      );
    };

    it('stands while the CIB is the same, and is for root alone to read', () => {
      cib('<cib a="*"/>');
      mon(first);
      expect(status()).toEqual({ text: first, exitCode: 0 });
      mon('second');
      expect(status()).toEqual({ text: first, exitCode: 0 });
      expect(statSync(join(tools, 'kept')).mode & 0o077).toBe(0);
    });

    it.each([
      ['another CIB', '<cib a="1"/>', '<cib a="*"/>', 0],
      ['a CIB that is cut short', '<cib a="1"/>', '<cib a=', 0],
      ['a CIB that was not told', '<cib/>', '<cib/>', 102],
      ['a failure that expires', '<cib failure-timeout/>', '<cib failure-timeout/>', 0],
      ['a rule by the date', '<cib date_expression/>', '<cib date_expression/>', 0],
    ])('is asked anew with %s', (_, before, after, code) => {
      cib(before);
      mon(first);
      status();
      cib(after, code);
      mon('second');
      expect(status()?.text).toBe('second');
    });

    it.each([
      ['is a failure', first, 102],
      ['does not name the node', '<last_update time="now"/>', 0],
    ])('is not kept when it %s', (_, text, exitCode) => {
      cib('<cib/>');
      mon(text, exitCode);
      expect(status()).toEqual({ text, exitCode });
      mon('second');
      expect(status()).toEqual({ text: 'second', exitCode: 0 });
    });
  });
});
