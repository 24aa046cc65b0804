import { spawnSync } from 'node:child_process';
import { mkdirSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { REPORT_FILES } from '../../../src/course/scenario/files.ts';
import { listBuiltInScenarios, loadScenario } from '../../../src/course/scenario/load.ts';
import { selectTrials } from '../../../src/course/scenario/plan.ts';
import { createScenario } from '../../../src/course/scenario/scaffold.ts';

let dir: string;
let file: string;
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-scenario-'));
  file = join(dir, 'pair.yaml');
  createScenario(file);
});
afterEach(() => {
  vi.unstubAllEnvs();
  rmSync(dir, { recursive: true });
});

function loadWith(before: string | RegExp, after: string) {
  writeFileSync(
    file,
    readFileSync(file, 'utf8').replace(before, () => after),
  );
  return loadScenario(file);
}

const matchError = (text: string) =>
  expect.objectContaining({ exitCode: 2, reason: expect.stringContaining(text) });
const withStep = (step: string): string => `trials:\n  - { id: own, title: Own, steps: [${step}] }`;
const listIds = (trials: readonly { id: string }[]) => trials.map(({ id }) => id);

it.each([
  ...listBuiltInScenarios(),
  ...['balancer', 'etcd', 'pacemaker', 'pair'].map((name) => `test/e2e/scenarios/${name}.yaml`),
])('loads %s', (source) => {
  expect(loadScenario(source).trials.length).toBeGreaterThanOrEqual(12);
});

it('creates a keepalived pair in at most 30 lines, and overwrites nothing', () => {
  expect(readFileSync(file, 'utf8').split('\n').length).toBeLessThanOrEqual(30);
  expect(() => createScenario(file)).toThrow('exists already');
  expect(createScenario(join(dir, 'second.yaml'))).toEqual([join(dir, 'second.yaml')]);
});

it('lists each misspelt key once, in the order of the lines', () => {
  writeFileSync(file, readFileSync(file, 'utf8').replace('title:', 'titel:'));
  const reason = expect.stringMatching(/^.*:3:1: unknown key "titel".*\n.*:17:11: unknown key.*$/);
  expect(() => loadWith('maxOutageSeconds', 'maxOutageSecond')).toThrow(
    expect.objectContaining({ reason }),
  );
});

it.each([
  ['services:', 'servces:', '16:1: unknown key "servces"'],
  ['on: nodes', 'on: lb-prod-03', '13:11: '],
  ['name: lb-prod-01', 'name: lb_1', '7:15: '],
  ['name: lb-prod-01', 'name: standby', '7:15: the name "standby" is reserved'],
  ['role: node', 'role: server', '7:5: expected at least two machines'],
  ['role: client', 'role: node', '7:5: expected a machine with the role "client"'],
  ['from: keepalived.conf', 'from: missing.conf', '11:13: '],
  ['http://{{vip}}', 'http://{{vipp}}', '14:25: unknown variable'],
  ['{ http:', '{ on: lb-prod-01, http:', '14:15: the client cannot run on a node'],
  ['{ http:', '{ read: ls, http:', '14:17: '],
  ['{ http:', '{ write: ls, http:', '14:9: '],
  [/$/, 'from: { course: load-balancing, lessons: [vrp] }', '18:43: unknown name "vrp"'],
  [/$/, 'defaultPlan: false', '18:14: the file leaves no trial to run'],
  [/$/, 'skip: ["*"]', '18:7: the file leaves no trial to run'],
  [/$/, 'skip: [nope]', '18:8: unknown name "nope"'],
  ['{ http:', '{ servers: nodes, http:', '14:20: client.servers: neither the requests'],
  ['http://{{vip}}', 'http://$server', '14:17: client.http: $server needs the key "servers"'],
  [/http: ".*"/, 'write: ssh $server true', '14:18: client.write: $server needs the key "servers"'],
  ['{ http:', '{ timeoutSeconds: 1, http:', '14:27: client.timeoutSeconds: '],
  ['address: "{{vip}}"', 'count: 3', '15:18: expected 2, or fewer'],
  ['{ unit: apache2 }', '{ unit: a }, { unit: b }, { unit: B }', '16:11: expected different ports'],
  [/http: ".*"/, 'ping: 192.0.2.1, intervalSeconds: 5', '14:45: client.intervalSeconds: '],
  ['http://{{vip}}', `http://$\{server}`, '14:17: client.http: $server needs the key "servers"'],
  ['address: "{{vip}}" }', 'count: 2 }\nswitchover: move', '16:13: the service cannot move'],
  [/$/, 'minBootSeconds: 300', '18:17: minBootSeconds: expected less than'],
  ['{ from:', '{ content: a, from:', '11:5: files[0]: expected exactly one of'],
  [
    /$/,
    'limits: [{ trials: [nope], findings: [outage], reason: x }]',
    '18:21: unknown name "nope"',
  ],
  [/$/, withStep('{ fault: unplug, on: active, link: eth2 }'), '19:71: unknown name "eth2"'],
  [/$/, withStep('{ fault: power-off, on: client }'), '19:60: this fault would stop the client'],
  [/$/, withStep('{ fault: kill-service, on: active }'), '19:36: '],
  [/$/, withStep('{ fault: hang }'), '19:36: '],
])('reports the position after replacing %s with %s', (before, after, expected) => {
  expect(() => loadWith(before, after)).toThrow(matchError(`pair.yaml:${expected}`));
});

it.runIf(process.platform !== 'darwin').each([
  [/http: ".*"/, 'write: "if then ("', '14:18: invalid shell script'],
  [/$/, 'healthy: "echo \'"', '18:10: invalid shell script'],
  [/$/, 'repair: [{ on: nodes, run: done }]', '18:28: invalid shell script'],
  ['run: systemctl', 'run: fi; systemctl', '13:23: invalid shell script'],
  ['setup:', 'setup:\n  - { host: "ping {{ip}}", inputs: [] }', '13:13: only a VM has an {{ip}}'],
])('reports a command after replacing %s with %s', (before, after, expected) => {
  expect(() => loadWith(before, after)).toThrow(matchError(`pair.yaml:${expected}`));
});

it('fails a write whose pipeline has failed', () => {
  const { client } = loadWith(/http: ".*"/, 'write: "false | cat"');
  expect(spawnSync('bash', { input: client.target }).status).toBe(1);
});

it('gives a command a timeout, and resolves its servers', () => {
  expect(loadWith(/http: ".*"/, 'write: add $server, servers: nodes').client).toMatchObject({
    servers: ['lb-prod-01', 'lb-prod-02'],
    timeoutSeconds: 5,
  });
});

it.each([
  ['client:', 'client:', 3, true],
  ['http: "http://{{vip}}/"', 'nfs: "{{vip}}:/srv"', 0, false],
  ['http: "http://{{vip}}/"', `write: "set key\${record}"`, 0, false],
  ['maxOutageSeconds', 'maxOverlapSeconds: 9, maxOutageSeconds', 9, false],
])('after replacing %s with %s, tolerates an overlap of %i s', (before, after, seconds, isFree) => {
  const scenario = loadWith(before, after);
  expect(scenario.expect.maxOverlapSeconds).toBe(seconds);
  expect(listIds(scenario.trials.filter(({ mayOverlap }) => mayOverlap))).toEqual(
    isFree ? ['partition-active'] : [],
  );
});

it('fails a write or a read of which only the last command succeeds', () => {
  const { client } = loadWith(/http: ".*"/, 'write: "false; true", read: "false | cat"');
  for (const input of [client.target, client.read])
    expect(spawnSync('bash', { input }).status).toBe(1);
});

describe('files', () => {
  const listContents = ({ files }: ReturnType<typeof loadScenario>) =>
    files.map(({ base64 }) => atob(base64));

  it('expands variables for each machine', () => {
    writeFileSync(join(dir, 'keepalived.conf'), '{{hostname}} {{ip}} {{lb-prod-02_ip}}');
    expect(listContents(loadScenario(file))).toEqual([
      'lb-prod-01 192.168.56.11 192.168.56.12',
      'lb-prod-02 192.168.56.12 192.168.56.12',
    ]);
  });

  it('expands variables in an inline file', () => {
    const scenario = loadWith('from: keepalived.conf', 'content: "{{hostname}} {{ip}} {{vip}}"');
    expect(listContents(scenario)).toEqual([
      'lb-prod-01 192.168.56.11 192.168.56.100',
      'lb-prod-02 192.168.56.12 192.168.56.100',
    ]);
  });

  it('rejects an unknown variable unless the file is not a template', () => {
    writeFileSync(join(dir, 'keepalived.conf'), '\n {{ iface }}');
    expect(() => loadScenario(file)).toThrow(matchError('keepalived.conf:2:2: unknown variable'));
    expect(listContents(loadWith('{ from', '{ template: false, from'))[0]).toBe('\n {{ iface }}');
  });
});

describe('a host command', () => {
  const hostStep = 'setup:\n  - { host: make, inputs: [.] }';

  it('depends on its inputs, but not on the reports', () => {
    const { hostInputsHash } = loadWith('setup:', hostStep);
    mkdirSync(join(dir, 'output'));
    writeFileSync(join(dir, 'output', 'report.json'), '');
    expect(loadScenario(file).hostInputsHash).not.toBe(hostInputsHash);
    for (const name of REPORT_FILES) writeFileSync(join(dir, 'output', name), '');
    expect(loadScenario(file).hostInputsHash).toBe(hostInputsHash);
    writeFileSync(join(dir, 'Makefile'), '');
    expect(loadScenario(file).hostInputsHash).not.toBe(hostInputsHash);
  });

  it('does not depend on the target of a link in an input directory', () => {
    mkdirSync(join(dir, 'site'));
    symlinkSync(dir, join(dir, 'site', 'loop'));
    const { hostInputsHash } = loadWith('setup:', hostStep.replace('[.]', '[site]'));
    writeFileSync(join(dir, 'Makefile'), '');
    expect(loadScenario(file).hostInputsHash).toBe(hostInputsHash);
  });

  it.each([hostStep, 'outsideAccess: [example.org]\nsetup:'])(
    'is refused in an installed file: %s',
    (text) => {
      vi.stubEnv('HALAB_HOME', dir);
      expect(() => loadWith('setup:', text)).toThrow(matchError('an installed scenario cannot'));
    },
  );
});

describe('the plan', () => {
  it.each([
    [
      '[front]',
      '[front, back]',
      ['unplug-active-eth1', 'unplug-active-eth2', 'unplug-standby-eth1', 'unplug-standby-eth2'],
    ],
    [
      'http: "http://{{vip}}/"',
      'nfs: "{{vip}}:/srv"',
      ['stale-standby', 'power-off-in-turn', 'power-failure-stale-standby'],
    ],
    [
      '[front]\n  machines:',
      '[front, back]\n  machines:\n    - { name: witness, role: node, networks: [front] }',
      [
        ...['unplug-active-eth1', 'unplug-standby-eth1', 'power-off-last-standby'],
        ...['unplug-lb-prod-01-eth2', 'unplug-lb-prod-02-eth2', 'partition-standby'],
      ],
    ],
    ['files:', '    - { name: web1, role: server }\nfiles:', ['power-off-web1']],
    ['files:', 'fenceDevice: { type: bmc }\nfiles:', ['fence-race', 'power-off-with-bmc']],
    ['files:', 'fenceDevice: { type: bmc, sharesPower: false }\nfiles:', ['fence-race']],
    ['files:', 'switchover: move\nfiles:', ['switchover-per-node', 'switchover-then-power-off']],
    [
      'files:',
      'data: { path: /srv }\nfiles:',
      ['fill-disk-active', 'fill-disk-standby', 'fail-disk-active'],
    ],
    [
      'files:',
      'data: { path: /srv, shared: true }\nfiles:',
      ['fill-disk-active', 'fail-disk-active'],
    ],
    [
      'unit: apache2',
      'unit: apache2, on: nodes, port: 80',
      ['kill-standby-service', 'freeze-standby-service', 'block-port-80'],
    ],
    ['apache2 }]', 'apache2 }, { process: rpc.mountd }]', ['kill-rpc-mountd', 'freeze-rpc-mountd']],
  ])('grows after replacing %s with %s', (before, after, added) => {
    const ids = listIds(loadScenario(file).trials);
    expect(listIds(loadWith(before, after).trials).filter((id) => !ids.includes(id))).toEqual(
      added,
    );
  });

  it.each([
    [/http: ".*"/, 'write: ls', true],
    [/http: ".*"/, 'write: add $record', false],
    ['files:', 'data: { path: /srv }\nfiles:', false],
  ])('decides on an overlap after replacing %s with %s', (before, after, mayOverlap) => {
    const { trials, expect: limits } = loadWith(before, after);
    expect(trials.find(({ id }) => id === 'partition-active')).toMatchObject({ mayOverlap });
    expect(limits.maxOverlapSeconds > 0).toBe(mayOverlap);
  });

  it('lets only the second fault of a double fault stop the service', () => {
    const { trials } = loadWith('http: "http://{{vip}}/"', 'nfs: "{{vip}}:/srv"');
    const getSteps = (id: string) => trials.find((trial) => trial.id === id)?.steps;
    expect(getSteps('partition-active')).toEqual([{ fault: 'partition', on: 'active' }]);
    expect(getSteps('stale-standby')).toEqual([
      { fault: 'block-replication', on: 'active' },
      { fault: 'power-off', on: 'first-active', mayStop: true },
    ]);
    expect(getSteps('power-off-in-turn')).toEqual([
      { fault: 'power-off', on: 'active' },
      { fault: 'power-off', on: 'nodes', seconds: 0, mayStop: true },
      { revert: 'first-active' },
    ]);
  });

  it('waits for a recovery between the reboots of the nodes', () => {
    expect(loadScenario(file).trials.find(({ id }) => id === 'rolling-reboot')?.steps).toEqual([
      { fault: 'reboot', on: 'lb-prod-01', seconds: 0 },
      { revert: 'all' },
      { fault: 'reboot', on: 'lb-prod-02', seconds: 0 },
    ]);
  });

  it('equals its copy in a report, which would otherwise lose its results', () => {
    const keys = 'fenceDevice: { type: bmc }\ndata: { path: /srv }\nswitchover: move';
    const { trials } = loadWith(/$/, keys);
    expect(JSON.parse(JSON.stringify(trials))).toStrictEqual(trials);
  });

  it('leaves out the trials that the file skips', () => {
    const ids = listIds(loadScenario(file).trials);
    const remaining = listIds(loadWith(/$/, 'skip: [control, pause-*]').trials);
    expect(ids.filter((id) => !remaining.includes(id))).toEqual([
      ...['control', 'pause-active', 'pause-standby'],
    ]);
  });

  it.each([
    [
      '',
      'isolate-active pause-active partition-active freeze-service rolling-reboot power-off-twice',
    ],
    [
      'fenceDevice: { type: bmc }\nswitchover: move',
      'isolate-active partition-active freeze-service switchover-then-power-off power-off-with-bmc power-off-twice',
    ],
    [`defaultPlan: false\n${withStep('{ revert: all }')}`, 'own'],
  ])('selects the quick trials after adding %j', (text, expected) => {
    const { trials } = loadWith(/$/, text);
    expect(listIds(selectTrials(trials, { trial: [], quick: true })).join(' ')).toBe(expected);
  });

  it('puts each trial into exactly one shard', () => {
    const { trials } = loadScenario(file);
    const shards = [1, 2, 3].flatMap((index) =>
      selectTrials(trials, { trial: [], shard: { index, count: 3 } }),
    );
    expect(listIds(shards).sort()).toEqual(listIds(trials).sort());
  });

  it('selects trials by pattern, and rejects a selection without trials', () => {
    const { trials } = loadScenario(file);
    expect(listIds(selectTrials(trials, { trial: ['pause-*', 'control'] }))).toEqual([
      'control',
      'pause-active',
      'pause-standby',
    ]);
    expect(() => selectTrials(trials, { trial: ['contro'] })).toThrow('Did you mean "control"');
    expect(() =>
      selectTrials(trials, { trial: ['control'], shard: { index: 2, count: 2 } }),
    ).toThrow('no trials');
  });
});
