import { expect, it } from 'vitest';
import { parseNodeLog } from '../../src/cluster/outage/logs.ts';
import { explainOutage, formatBreakdown } from '../../src/cluster/outage/phases.ts';

// The wording of these lines was recorded on the VMs. The times are made up.
const lost = 'corosync[222]:   [TOTEM ] Failed to receive the leave message. failed: 1';
const fenced =
  "pacemaker-fenced[532]:  notice: Operation 'reboot' targeting node1 by node2 for pacemaker-controld.536@node2: OK (Done)";
const begin = (action: string, resource: string): string =>
  `pacemaker-controld[536]:  notice: Requesting local execution of ${action} operation for ${resource} on node2`;
const end = (action: string, resource: string, result = 'OK'): string =>
  `pacemaker-controld[536]:  notice: Result of ${action} operation for ${resource} on node2: ${result}`;

const settings = [
  'corosync token=5000ms',
  'fencing pcmk_delay_base=5s',
  'fencing SBD msgwait=40s',
  'fence-device poison-pill',
  'monitor:web web monitor interval=10s',
  'monitor:vip vip monitor interval=60s',
  'vrrp:web advert_int=1 sec',
  'haproxy:web fall=3 in haproxy.cfg',
  'drbd DRBD ping-int=10s',
  'lvs delay_loop=3s',
];

/** Explains an outage of 60 s. The keys are seconds since its start. The node's clock is ahead. */
function explain(lines: Record<string, string>, stepTimes: number[] = []) {
  const output = [
    ...settings.map((setting) => `setting ${setting}`),
    ...Object.entries(lines).map(([at, text]) => `${(500 + Number(at)).toFixed(6)} node2 ${text}`),
    'now 600.0',
  ];
  const log = parseNodeLog(output.join('\n'), 200);
  const explanation = log && explainOutage({ from: 100, until: 160 }, [log], stepTimes);
  return explanation && { ...explanation, parts: formatBreakdown(explanation.parts) };
}

it('divides an outage at the logged events, and names the setting behind each wait', () => {
  expect(
    explain({ 11: lost, 20: fenced, 24: end('promote', 'disk'), 29: end('start', 'vip') }),
  ).toMatchObject({
    parts: 'detection 11.0 s, fencing 9.0 s, promotion 4.0 s, start 5.0 s, client recovery 31.0 s',
    causes: { detection: 'token=5000ms', fencing: 'pcmk_delay_base=5s' },
  });
});

it.each([
  [2, undefined],
  [9, 'pcmk_delay_base=5s'],
  [46, 'pcmk_delay_base=5s, SBD msgwait=40s'],
])('names only the waits that fit into a fencing of %i s', (seconds, cause) => {
  expect(explain({ 11: lost, [11 + seconds]: fenced })?.causes.fencing).toBe(cause);
});

it('divides a Heartbeat takeover, which logs its paths with a double slash', () => {
  const run = 'ResourceManager(default)[2802]: info: Running /etc/ha.d//resource.d';
  expect(
    explain({
      10: 'heartbeat[339]: [339]: WARN: node node1: is dead',
      18: `${run}/drbddisk r0 start`,
      25: `${run}/Filesystem /dev/drbd0 /srv/data ext4 start`,
      59: 'mach_down(default)[2757]: info: mach_down takeover complete for node node1.',
    })?.parts,
  ).toBe('detection 18.0 s, promotion 7.0 s, start 34.0 s, client recovery 1.0 s');
});

it.each([59, 62])('does not blame HAProxy if LVS drops a real server after %i s', (at) => {
  expect(
    explain({
      7: 'haproxy[1019]: [WARNING]  (1019) : Server web/web1 is DOWN, reason: Layer4 timeout',
      [at]: 'Keepalived_healthcheckers[900]: Removing service [192.168.56.13]:tcp:80 from VS [192.168.56.101]:tcp:80',
    })?.causes,
  ).toEqual({ detection: 'delay_loop=3s' });
});

it.each([
  ['the loss of the secondary ends the outage', 58, {}, 'DRBD ping-int=10s'],
  ['the outage continues', 10, {}, 'token=5000ms'],
  ['the writes wait for fencing', 58, { 59: fenced }, 'token=5000ms'],
])('names the right cause with DRBD if %s', (_, at, others, cause) => {
  const dropped =
    'kernel: drbd r0: peer( Secondary -> Unknown ) conn( Connected -> NetworkFailure ) pdsk( UpToDate -> DUnknown )';
  expect(explain({ 11: lost, [at]: dropped, ...others })?.causes.detection).toBe(cause);
});

it('does not blame the client for an outage that lasted as long as the fault', () => {
  expect(explain({ 11: lost, 20: fenced }, [158])?.causes).toEqual({
    detection: 'token=5000ms',
    fencing: 'pcmk_delay_base=5s',
    client: 'lasted until after a later step of the trial',
  });
});

it('finds a failed stop in the log of the peer, if fencing has cut the journal short', () => {
  // This line is not recorded. It follows the format in which attrd logs other attributes.
  const failed =
    'pacemaker-attrd[534]:  notice: Setting fail-count-web#stop_0[node2] in instance_attributes: (unset) -> INFINITY';
  const logs = [
    `10.0 node2 ${begin('stop', 'web')}`,
    `50.0 node1 ${failed}\n60.0 node1 ${fenced}`,
  ].flatMap((lines) => parseNodeLog(`${lines}\nnow 100.0`, 100) ?? []);
  expect(explainOutage({ from: 10, until: 60 }, logs)).toMatchObject({
    parts: { stop: 40, fencing: 10 },
    causes: { stop: 'web on node2 failed after 40.0 s' },
  });
});

it('counts a slow stop as a stop, and names the resource', () => {
  const lines = {
    0: begin('stop', 'web'),
    54: end('stop', 'web'),
    55: begin('stop', 'vip'),
    56: end('stop', 'vip'),
    60: end('promote', 'disk'),
  };
  expect(explain(lines)).toMatchObject({
    parts: 'stop 56.0 s, promotion 4.0 s',
    causes: { stop: 'web on node2 took 54.0 s' },
  });
});

it('keeps a stop that times out apart from the fencing that follows', () => {
  const lines = {
    8: end('monitor', 'web', 'Not running'),
    10: begin('stop', 'web'),
    50: end('stop', 'web', 'Timed out after 40s'),
    55: lost,
    60: fenced,
  };
  expect(explain(lines)).toMatchObject({
    parts: 'detection 10.0 s, fencing 10.0 s, stop 40.0 s',
    causes: { detection: 'web monitor interval=10s', stop: 'web on node2 timed out after 40.0 s' },
  });
});

it('has no client recovery if the service answers before its start operation ends', () => {
  expect(explain({ 10: lost, 11: begin('start', 'web'), 65: end('start', 'web') })?.parts).toBe(
    'detection 11.0 s, start 49.0 s',
  );
});

it('counts the boot after a power failure as start, not as fencing', () => {
  const controller = 'pacemaker-controld[291]:  notice:';
  expect(
    explain({
      30: `${controller} Quorum acquired`,
      50: `${controller} Requesting fencing (reboot) targeting node node1`,
      52: fenced,
      60: end('start', 'vip'),
    })?.parts,
  ).toBe('fencing 2.0 s, start 58.0 s');
});

it('names the wait for quorum as the cause only if no other line precedes it', () => {
  const lines = {
    50: 'pacemaker-controld[291]:  notice: Quorum acquired',
    58: begin('start', 'vip'),
    59: end('start', 'vip'),
  };
  expect(explain(lines)?.causes.start).toMatch(/until the cluster had quorum/);
  expect(explain({ 10: lost, ...lines })?.causes.start).toBe('vip on node2 took 1.0 s');
});

it('ignores the recovery of a fence device', () => {
  expect(
    explain({
      5: end('monitor', 'poison-pill', 'Error occurred'),
      10: lost,
      11: begin('start', 'poison-pill'),
      20: fenced,
      21: begin('start', 'vip'),
      23: end('start', 'vip'),
      50: end('start', 'poison-pill'),
    }),
  ).toMatchObject({
    parts: 'detection 10.0 s, fencing 10.0 s, start 3.0 s, client recovery 37.0 s',
    causes: { start: 'vip on node2 took 2.0 s' },
  });
});

it("counts PostgreSQL's crash recovery during a demotion as stop", () => {
  expect(
    explain({
      10: end('monitor', 'db', 'Failed in promoted role'),
      11: begin('demote', 'db'),
      20: 'postgres[2909]: LOG:  database system is ready to accept connections',
      30: end('demote', 'db'),
      50: 'postgres[3202]: LOG:  received promote request',
      55: 'postgres[3202]: LOG:  archive recovery complete',
    })?.parts,
  ).toBe('detection 11.0 s, stop 19.0 s, promotion 25.0 s, client recovery 5.0 s');
});

it('ends the detection when the DC asks a peer to fence it', () => {
  const forwarded =
    'pacemaker-fenced[301]:  notice: Received forwarded fencing request from peer node1 to fence (reboot) peer node1';
  expect(
    explain({ 30: end('monitor', 'web', 'Timed out'), 31: forwarded, 54: lost, 55: fenced }),
  ).toMatchObject({
    parts: 'detection 31.0 s, fencing 24.0 s, client recovery 5.0 s',
    causes: { detection: 'web monitor interval=10s' },
  });
});

it('explains a VRRP failover', () => {
  expect(explain({ 3: 'Keepalived_vrrp[243]: (web) Entering MASTER STATE' })).toMatchObject({
    parts: 'detection 3.0 s, client recovery 57.0 s',
    causes: { detection: 'advert_int=1 sec' },
  });
});

it('shows the false alarm that made the cluster stop a working service', () => {
  expect(
    explain({ '-5': end('monitor', 'web', 'Timed out'), 2: end('stop', 'web') }),
  ).toMatchObject({ parts: 'stop 2.0 s, client recovery 58.0 s', lines: [{ at: -5 }, { at: 2 }] });
});

it.each([
  { 10: end('monitor', 'web') },
  { 10: end('monitor', 'disk', 'Promoted') },
  { 10: end('probe', 'web', 'Not running') },
  { '-10': lost, 70: fenced },
] as Record<string, string>[])('finds no phase in %o', (lines) => {
  expect(explain(lines)).toBeNull();
});

it("rejects a log without the node's clock reading", () => {
  expect(parseNodeLog(`1795425514.250000 node2 ${lost}\n`, 1000)).toBeNull();
});
