import { execFileSync, spawnSync } from 'node:child_process';
import { existsSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import {
  buildCollectorScript,
  parseSections,
  type Section,
  STANDARD_UNITS,
} from '../../src/cluster/collector-script.ts';
import { writeFakeExecutable } from '../support/fake-executable.ts';

/** Limits that a healthy command meets even on a very busy host. */
const limits = { commandSeconds: 60, totalSeconds: 300 };
/** Limits for tests with a hanging command. The other commands must still meet them. */
const shortLimits = { commandSeconds: 3, totalSeconds: 60 };

describe('buildCollectorScript', () => {
  it.each(['cups', 'a b.service', "x'; rm -rf /; '.service", '$(id).service', ''])(
    'rejects the unit name %j',
    (unit) => {
      expect(() =>
        buildCollectorScript(
          't',
          { units: [unit], commands: [], membership: true, follower: false, fencing: false },
          limits,
        ),
      ).toThrow('is not the full name of a systemd unit');
    },
  );

  it('accepts template instances and escaped names', () => {
    expect(
      buildCollectorScript(
        't',
        {
          units: ['drbd@r0.service', 'srv-my\\x20data.mount'],
          commands: [],
          membership: true,
          follower: false,
          fencing: false,
        },
        limits,
      ),
    ).toContain("'drbd@r0.service'");
  });
});

describe('parseSections', () => {
  const output =
    'one\n\n@@halab-t first 0\n\n@@halab-t empty 2\n@@halab-other fake 0\ntail\n@@halab-t last 137';
  it('splits the output only at markers with its token', () => {
    expect(Object.fromEntries(parseSections(output, 't'))).toEqual({
      first: { text: 'one\n', exitCode: 0 },
      empty: { text: '', exitCode: 2 },
      last: { text: '@@halab-other fake 0\ntail', exitCode: 137 },
    });
  });

  it('drops a truncated section', () => {
    expect([...parseSections(output.slice(0, output.indexOf('tail')), 't').keys()]).toEqual([
      'first',
      'empty',
    ]);
    expect(parseSections('bash: not found', 't').size).toBe(0);
  });
});

// The script runs on the lab's VMs, which have Linux and bash 5.
describe.skipIf(process.platform !== 'linux')('the collector script', () => {
  let tools: string;
  const tool = (name: string, body: string): void => writeFakeExecutable(tools, name, body);
  beforeEach(() => {
    tools = mkdtempSync(join(tmpdir(), 'halab-collector-'));
    tool('ip', 'echo "[]"');
    tool('systemctl', 'echo "cups.service loaded active running CUPS"');
  });
  afterEach(() => rmSync(tools, { recursive: true }));

  it('runs only the extra commands with commandsOnly', () => {
    const all = {
      units: [],
      commands: ['echo yes'],
      membership: true,
      follower: false,
      fencing: true,
    };
    const input = buildCollectorScript('t', { ...all, commandsOnly: true }, limits);
    const sections = parseSections(execFileSync('bash', { input, encoding: 'utf8' }), 't');
    expect([...sections.keys()]).toEqual(['clock.start', 'hostname', 'command.0', 'clock.end']);
    expect(sections.get('command.0')).toEqual({ text: 'yes\n', exitCode: 0 });
  });

  let stderr: string;
  const runCollector = (
    commands: readonly string[] = [],
    timeLimits = limits,
  ): ReturnType<typeof parseSections> => {
    const result = spawnSync('bash', ['-s'], {
      input: buildCollectorScript(
        't',
        { units: STANDARD_UNITS, commands, membership: true, follower: false, fencing: false },
        timeLimits,
      ),
      env: { ...process.env, PATH: `${tools}:${process.env.PATH}` },
      encoding: 'utf8',
    });
    stderr = result.stderr;
    return parseSections(result.stdout, 't');
  };

  it('prints the clock, host name, files and units, and nothing on stderr', () => {
    const before = Date.now();
    const sections = runCollector();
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
    const queried = sections.get('units.enabled')?.text.trim().split('\n') ?? [];
    expect(queried.map((line) => line.split(' ')[0])).toEqual(STANDARD_UNITS);
  });

  it('kills a hanging command and continues with the others', () => {
    tool('ip', 'exec sleep 600');
    const sections = runCollector([], shortLimits);
    expect(sections.get('addresses')?.exitCode).toBe(137);
    expect(sections.get('units.loaded')?.exitCode).toBe(0);
    expect(sections.has('clock.end')).toBe(true);
  });

  it('closes its output while a detached process of a command is still stuck', () => {
    const ended = join(tools, 'ended');
    const command = `set -m; (exec &> /dev/null; sleep 15; touch ${ended}) < /dev/null & echo $!`;
    const pid = Number(runCollector([command]).get('command.0')?.text);
    expect(existsSync(ended)).toBe(false);
    process.kill(-pid);
  });

  it('reports the exit code and message of a failing command', () => {
    tool('ip', 'echo "RTNETLINK answers: no" >&2; exit 3');
    expect(runCollector().get('addresses')).toEqual({
      text: 'RTNETLINK answers: no\n',
      exitCode: 3,
    });
  });

  it('runs the extra commands and skips those for other machines', () => {
    const commands = ['echo "it\'s $((1 + 1))"; echo no >&2; exit 3', '', 'sleep 600; true'];
    const sections = runCollector(commands, shortLimits);
    expect(sections.get('command.0')).toEqual({ text: "it's 2\nno\n", exitCode: 3 });
    expect(sections.has('command.1')).toBe(false);
    expect(sections.get('command.2')?.exitCode).toBe(137);
    expect(sections.has('clock.end')).toBe(true);
  });

  describe('the test of corosync.conf', () => {
    /** Runs the collector on a corosync.conf, while `corosync -t` would exit with `exitCode`. */
    const testConf = (conf: string | null, exitCode: number): number | undefined => {
      tool('unshare', `exit ${exitCode}`);
      if (conf !== null) writeFileSync(join(tools, 'corosync.conf'), conf);
      const flags = { membership: false, follower: false, fencing: false };
      const input = buildCollectorScript('t', { units: [], commands: [], ...flags }, limits)
        .replaceAll('/etc/corosync', tools)
        .replace('/run/halab-corosync-passed', join(tools, 'cache'));
      const env = { ...process.env, PATH: `${tools}:${process.env.PATH}` };
      const output = execFileSync('bash', { input, env, encoding: 'utf8' });
      return parseSections(output, 't').get('corosync.test')?.exitCode;
    };

    it('is skipped without that file', () => {
      expect(testConf(null, 8)).toBeUndefined();
    });

    it('is not repeated after a success until the file changes', () => {
      expect([testConf('a\n', 0), testConf('a\n', 8), testConf('b\n', 8)]).toEqual([0, 0, 8]);
      expect(statSync(join(tools, 'cache')).mode & 0o077).toBe(0);
    });

    it('is repeated after a failure', () => {
      expect([testConf('a\n', 8), testConf('a\n', 0)]).toEqual([8, 0]);
    });
  });

  describe('the cached crm_mon status', () => {
    const first = '<last_update time="now" origin="node1"/>';
    const cib = (text: string, code = 0): void => tool('cibadmin', `echo '${text}'; exit ${code}`);
    const mon = (text: string, code = 0): void => tool('crm_mon', `echo '${text}'; exit ${code}`);
    /**
     * Runs the collector with a running Pacemaker, with /run and the control groups redirected to
     * the test's directory, and returns the crm_mon section.
     */
    const status = (): Section | undefined => {
      mkdirSync(join(tools, 'system.slice/pacemaker.service'), { recursive: true });
      const options = {
        units: [],
        commands: [],
        membership: false,
        follower: false,
        fencing: false,
      };
      const input = buildCollectorScript('t', options, limits)
        .replaceAll('/sys/fs/cgroup', tools)
        .replace('/run/halab-status', join(tools, 'cache'));
      const env = { ...process.env, PATH: `${tools}:${process.env.PATH}` };
      return parseSections(execFileSync('bash', { input, env, encoding: 'utf8' }), 't').get(
        'crm_mon',
      );
    };

    it('is reused while the CIB is unchanged, and only root can read it', () => {
      cib('<cib a="*"/>');
      mon(first);
      expect(status()).toEqual({ text: first, exitCode: 0 });
      mon('second');
      expect(status()).toEqual({ text: first, exitCode: 0 });
      expect(statSync(join(tools, 'cache')).mode & 0o077).toBe(0);
    });

    it.each([
      ['a changed CIB', '<cib a="1"/>', '<cib a="*"/>', 0],
      ['a truncated CIB', '<cib a="1"/>', '<cib a=', 0],
      ['a failed CIB query', '<cib/>', '<cib/>', 102],
      ['a failure timeout', '<cib failure-timeout/>', '<cib failure-timeout/>', 0],
      ['a date rule', '<cib date_expression/>', '<cib date_expression/>', 0],
    ])('is not reused with %s', (_, before, after, code) => {
      cib(before);
      mon(first);
      status();
      cib(after, code);
      mon('second');
      expect(status()?.text).toBe('second');
    });

    it.each([
      ['reports a failure', first, 102],
      ['does not name the node', '<last_update time="now"/>', 0],
    ])('is not written if crm_mon %s', (_, text, exitCode) => {
      cib('<cib/>');
      mon(text, exitCode);
      expect(status()).toEqual({ text, exitCode });
      mon('second');
      expect(status()).toEqual({ text: 'second', exitCode: 0 });
    });
  });
});
