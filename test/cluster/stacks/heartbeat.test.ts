import { describe, expect, it } from 'vitest';
import type {
  Heartbeat,
  HeldResources,
  ResourceGroup,
} from '../../../src/cluster/heartbeat-state.ts';
import {
  parseAuthkeys,
  parseHaCf,
  parseHaresources,
  parseHeartbeat,
  parseStatus,
} from '../../../src/cluster/stacks/heartbeat/parse.ts';
import {
  findGroupHolders,
  getHeartbeatBusyReason,
} from '../../../src/cluster/stacks/heartbeat/status.ts';

describe('ha.cf', () => {
  it('is parsed with comments, time units and several links on a line', () => {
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
  ])('has hasLatePort set only if udpport follows a link: %j', (text, expected) => {
    expect(parseHaCf(text).hasLatePort).toBe(expected);
  });

  it.each([
    ['off', false],
    ['0', false],
    ['legacy', null],
  ])('is parsed with auto_failback %s', (value, expected) => {
    expect(parseHaCf(`auto_failback ${value}`).autoFailback).toBe(expected);
  });
});

describe('haresources', () => {
  it('is parsed with script arguments, bare addresses and continued lines', () => {
    const text = 'node1 192.168.56.100/24/eth1 \\\n  Filesystem::/dev/drbd0::/srv::ext4 apache2\n';
    expect(parseHaresources(text).groups).toEqual([
      {
        preferredNode: 'node1',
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
  const hashKey = (text: string): string => parseAuthkeys(text, '600\n').sha256;

  it('is hashed by the selected key only, and the key is not stored', () => {
    const parsed = parseAuthkeys('auth 2\n1 crc\n2 sha1 secret\n', '600\n');
    expect(parsed).toMatchObject({ mode: '600', method: 'sha1' });
    expect(JSON.stringify(parsed)).not.toContain('secret');
    expect(hashKey('auth 1\n1 sha1 secret')).not.toBe(parsed.sha256);
    expect(hashKey('auth 2\n2 sha1 secret')).toBe(parsed.sha256);
    expect(hashKey('auth 2\n2 sha1 other')).not.toBe(parsed.sha256);
  });

  it('has no method if the selected key is not defined', () => {
    expect(parseAuthkeys('auth 2\n1 sha1 secret', '600').method).toBeNull();
  });
});

describe('the output of cl_status', () => {
  // Output of Heartbeat 3.0.6.
  const status = `version:\t3.0.6 (node: 958e11be8686759f1b99204c17812f2c2633b169)
managed by:\t"haresources"

node2\tdead\t(nodetype: normal)
\teth1\tdead

node1\tactive\t(nodetype: normal)
\teth1\tup

192.168.56.13\tping\t(nodetype: ping)
\t192.168.56.13\tup
`;

  it('lists the nodes, but no links or ping targets', () => {
    expect(parseStatus(status, 'all\n')).toEqual({
      holds: 'all',
      nodes: [
        { name: 'node2', status: 'dead' },
        { name: 'node1', status: 'active' },
      ],
    });
  });

  it('gives null while Heartbeat waits for its peer', () => {
    const stopped = 'Heartbeat is stopped on this machine.\n';
    expect(
      parseStatus(stopped, 'cl_status: [133]: ERROR: Cannot signon with heartbeat\n'),
    ).toBeNull();
  });
});

it('parses to null on a machine without Heartbeat', () => {
  expect(parseHeartbeat(() => null)).toBeNull();
});

const createNode = (
  name: string,
  holds: HeldResources | null,
): { name: string; heartbeat: Heartbeat } => ({
  name,
  heartbeat: {
    status: holds === null ? null : { nodes: [], holds },
    haCf: null,
    haresources: null,
    authkeys: null,
    isOutdated: false,
  },
});

describe('a resource group', () => {
  const group: ResourceGroup = { preferredNode: 'node1', resources: [] };

  it.each<[HeldResources | null, HeldResources | null, string[]]>([
    ['local', 'local', ['node1']],
    ['none', 'all', ['node2']],
    ['foreign', 'foreign', ['node2']],
    ['all', 'all', ['node1', 'node2']],
    ['transition', 'none', []],
    [null, 'all', ['node2']],
  ])(
    'with %s on the preferred node and %s on the peer is held by %j',
    (preferred, other, expected) => {
      const nodes = [createNode('node1', preferred), createNode('node2', other)];
      expect(findGroupHolders(group, nodes).map(({ name }) => name)).toEqual(expected);
    },
  );
});

it('is busy while waiting for its peer or moving resources, but not when stopped', () => {
  expect(getHeartbeatBusyReason(createNode('node1', null), true)).toContain(
    'is waiting for the other node',
  );
  expect(getHeartbeatBusyReason(createNode('node1', 'transition'), true)).toContain(
    'is still starting or stopping resources',
  );
  expect(getHeartbeatBusyReason(createNode('node1', 'local'), true)).toBeNull();
  expect(getHeartbeatBusyReason(createNode('node1', null), false)).toBeNull();
});
