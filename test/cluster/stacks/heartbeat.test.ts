import { describe, expect, it } from 'vitest';
import { holdersOf, unrestOf } from '../../../src/cluster/stacks/heartbeat/pair.ts';
import {
  parseAuthkeys,
  parseHaCf,
  parseHaresources,
  parseStatus,
  readHeartbeat,
} from '../../../src/cluster/stacks/heartbeat/parse.ts';
import type {
  Heartbeat,
  Holds,
  ResourceGroup,
} from '../../../src/cluster/stacks/heartbeat/state.ts';

describe('ha.cf', () => {
  it('is read with its remarks, units and several links on a line', () => {
    const text = `# a remark
logfacility daemon
keepalive 500ms
deadtime 10   # seconds
initdead 30s
bcast eth1 eth2
ucast eth1 192.168.56.12
node node1
node node2
auto_failback Yes
ping 192.168.56.13 192.168.56.1
respawn hacluster /usr/libexec/heartbeat/ipfail
`;
    expect(parseHaCf(text)).toEqual({
      nodes: ['node1', 'node2'],
      links: [
        { device: 'eth1', to: null },
        { device: 'eth2', to: null },
        { device: 'eth1', to: '192.168.56.12' },
      ],
      keepalive: 0.5,
      warntime: null,
      deadtime: 10,
      initdead: 30,
      autoFailback: true,
      hasLatePort: false,
      pings: ['192.168.56.13', '192.168.56.1'],
      respawns: ['/usr/libexec/heartbeat/ipfail'],
    });
  });

  it.each([
    ['udpport 694\nbcast eth1', false],
    ['bcast eth1\nudpport 694', true],
    ['mcast eth1 239.0.0.1 694 1 0\nudpport 694', false],
    ['udpport 694', false],
    ['bcast eth1', false],
  ])('has a port that comes too late, or not: %j', (text, expected) => {
    expect(parseHaCf(text).hasLatePort).toBe(expected);
  });

  it.each([
    ['off', false],
    ['0', false],
    ['legacy', null],
  ])('has auto_failback %s', (word, expected) => {
    expect(parseHaCf(`auto_failback ${word}`).autoFailback).toBe(expected);
  });
});

describe('haresources', () => {
  it('is read with what scripts are given, bare addresses and lines that go on', () => {
    const text = 'node1 192.168.56.100/24/eth1 \\\n  Filesystem::/dev/drbd0::/srv::ext4 apache2\n';
    expect(parseHaresources(text).groups).toEqual([
      {
        home: 'node1',
        resources: [
          { script: 'IPaddr', args: ['192.168.56.100/24/eth1'] },
          { script: 'Filesystem', args: ['/dev/drbd0', '/srv', 'ext4'] },
          { script: 'apache2', args: [] },
        ],
      },
    ]);
  });
});

describe('authkeys', () => {
  const sumOf = (text: string): string => parseAuthkeys(text, '600\n').sum;

  it('is compared by the key in use alone, and not kept', () => {
    const read = parseAuthkeys('auth 2\n1 crc\n2 sha1 secret\n', '600\n');
    expect(read).toMatchObject({ mode: '600', method: 'sha1' });
    expect(JSON.stringify(read)).not.toContain('secret');
    expect(sumOf('auth 1\n1 sha1 secret')).toBe(read.sum);
    expect(sumOf('auth 1\n1 sha1 other')).not.toBe(read.sum);
  });

  it('may name a key that it has not', () => {
    expect(parseAuthkeys('auth 2\n1 sha1 secret', '600').method).toBeNull();
  });
});

describe('what cl_status says', () => {
  // As Heartbeat 3.0.6 prints it.
  const status = `version:\t3.0.6 (node: 958e11be8686759f1b99204c17812f2c2633b169)
managed by:\t"haresources"

node2\tdead\t(nodetype: normal)
\teth1\tdead

node1\tactive\t(nodetype: normal)
\teth1\tup

192.168.56.13\tping\t(nodetype: ping)
\t192.168.56.13\tup
`;

  it('is read by node and link', () => {
    expect(parseStatus(status, 'all\n')).toEqual({
      holds: 'all',
      nodes: [
        { name: 'node2', status: 'dead', links: [{ device: 'eth1', isUp: false }] },
        {
          name: 'node1',
          status: 'active',
          links: [{ device: 'eth1', isUp: true }],
        },
      ],
    });
  });

  it('is nothing while it listens for the other node', () => {
    const mute = 'Heartbeat is stopped on this machine.\n';
    expect(parseStatus(mute, 'cl_status: [133]: ERROR: Cannot signon with heartbeat\n')).toBeNull();
  });
});

it('is null on a machine that has nothing of Heartbeat', () => {
  expect(readHeartbeat(() => null)).toBeNull();
});

const holding = (name: string, holds: Holds | null): { name: string; heartbeat: Heartbeat } => ({
  name,
  heartbeat: {
    status: holds === null ? null : { nodes: [], holds },
    haCf: null,
    haresources: null,
    authkeys: null,
    isOutdated: false,
  },
});

describe('a group of resources', () => {
  const group: ResourceGroup = { home: 'node1', resources: [] };

  it.each<[Holds | null, Holds | null, string[]]>([
    ['local', 'local', ['node1']],
    ['none', 'all', ['node2']],
    ['foreign', 'foreign', ['node2']],
    ['all', 'all', ['node1', 'node2']],
    ['transition', 'none', []],
    [null, 'all', ['node2']],
  ])('is held, with %s on its home and %s on the other node, by %j', (home, other, expected) => {
    const nodes = [holding('node1', home), holding('node2', other)];
    expect(holdersOf(group, nodes).map(({ name }) => name)).toEqual(expected);
  });
});

it('is on the move while it listens or hands resources over, and not when it is off', () => {
  expect(unrestOf(holding('node1', null), true)).toContain('listens for the other node');
  expect(unrestOf(holding('node1', 'transition'), true)).toContain('moving resources');
  expect(unrestOf(holding('node1', 'local'), true)).toBeNull();
  expect(unrestOf(holding('node1', null), false)).toBeNull();
});
