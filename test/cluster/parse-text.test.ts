import { describe, expect, it } from 'vitest';
import { parseDrbdJson, parseDrbdText } from '../../src/cluster/parse/drbd.ts';
import {
  parseDevices,
  parseExports,
  parseHosts,
  parseMounts,
} from '../../src/cluster/parse/system.ts';
import { parseUnits } from '../../src/cluster/parse/units.ts';
import { parseQuorum } from '../../src/cluster/stacks/pacemaker/parse/corosync.ts';
import { parseCorosyncConf } from '../../src/cluster/stacks/pacemaker/parse/corosync-conf.ts';
import {
  parseDurationSeconds,
  parseIntervalSeconds,
} from '../../src/cluster/stacks/pacemaker/parse/duration.ts';
import { normalizeRole } from '../../src/cluster/stacks/pacemaker/parse/role.ts';
import { parseScore } from '../../src/cluster/stacks/pacemaker/parse/score.ts';

describe('parseIntervalSeconds', () => {
  it.each([
    ['10', 10],
    ['10s', 10],
    [' 1min ', 60],
    ['2h', 7200],
    ['500ms', 0.5],
    ['PT1M30S', 90],
    ['P1D', 86400],
    ['', null],
    ['P', null],
    ['soon', null],
    ['10 parsecs', null],
    ['1.5s', 1],
    ['2 minutes', 120],
    ['30 Seconds', 30],
    ['5usec', 0],
    ['1 hour', 3600],
    ['-5s', null],
  ])('parses %j as %j', (text, expected) => {
    expect(parseIntervalSeconds(text)).toBe(expected);
  });
});

describe('parseDurationSeconds', () => {
  it.each([
    ['90s', 90],
    ['PT1M30S', null],
  ])('parses %j as %j', (text, expected) => {
    expect(parseDurationSeconds(text)).toBe(expected);
  });
});

describe('normalizeRole', () => {
  it.each([
    ['Master', 'Promoted'],
    ['slave', 'Unpromoted'],
    ['promoted', 'Promoted'],
    ['Starting', 'Starting'],
  ])('converts %j to %j', (text, expected) => {
    expect(normalizeRole(text)).toBe(expected);
  });
});

describe('parseScore', () => {
  it.each([
    ['INFINITY', Number.POSITIVE_INFINITY],
    ['+INFINITY', Number.POSITIVE_INFINITY],
    ['-INFINITY', Number.NEGATIVE_INFINITY],
    ['-1000000', Number.NEGATIVE_INFINITY],
    ['-50', -50],
    ['much', 7],
    [undefined, 7],
  ])('parses %j as %j', (text, expected) => {
    expect(parseScore(text, 7)).toBe(expected);
  });
});

describe('the system parsers', () => {
  it('parse IPv4 and IPv6 addresses and the carrier state', () => {
    const link = {
      ifname: 'eth1',
      flags: ['NO-CARRIER', 'BROADCAST', 'MULTICAST', 'UP'],
      addr_info: [
        { family: 'inet', local: '192.168.56.100', prefixlen: 24, scope: 'global' },
        { family: 'inet6', local: 'fe80::1', prefixlen: 64 },
      ],
    };
    const lo = { ifname: 'lo', flags: ['LOOPBACK', 'UP', 'LOWER_UP'] };
    expect(parseDevices(JSON.stringify([lo, link]))).toEqual({
      addresses: [
        { device: 'eth1', ip: '192.168.56.100', family: 'inet' },
        { device: 'eth1', ip: 'fe80::1', family: 'inet6' },
      ],
      masters: {},
      carrier: { lo: true, eth1: false },
    });
    expect(() => parseDevices('Object "addr" is unknown')).toThrow('ip -j addr');
    expect(() => parseDevices('{}')).toThrow('ip -j addr');
  });

  it('parse /etc/hosts and skip comments and incomplete lines', () => {
    expect(
      parseHosts(
        '127.0.0.1\tlocalhost # here\n#10.0.0.1 x\n\n192.168.56.11 node1 node1.halab.test\n10.0.0.1\n',
      ),
    ).toEqual([
      { ip: '127.0.0.1', names: ['localhost'] },
      { ip: '192.168.56.11', names: ['node1', 'node1.halab.test'] },
    ]);
  });

  it('parse mounts and exports with spaces in paths', () => {
    expect(parseMounts('/dev/drbd0 /srv/my\\040data ext4 rw,noatime 0 0\n')).toEqual([
      { source: '/dev/drbd0', target: '/srv/my data', type: 'ext4', options: ['rw', 'noatime'] },
    ]);
    expect(() => parseMounts('nonsense\n')).toThrow('/proc/self/mounts');
    expect(parseExports('/srv/nfs\t192.168.56.0/24(rw,fsid=1)\n/srv/nfs\t*(ro)\n')).toEqual([
      { path: '/srv/nfs', client: '192.168.56.0/24', options: ['rw', 'fsid=1'] },
      { path: '/srv/nfs', client: '*', options: ['ro'] },
    ]);
    expect(() => parseExports('nonsense\n')).toThrow('etab');
  });
});

describe('parseUnits', () => {
  it('merges the loaded units with the unit file states', () => {
    const loaded =
      'apache2.service loaded active running The Apache HTTP Server\n● cups.service loaded failed failed CUPS Scheduler\nsbd.service not-found inactive dead sbd.service\n';
    const enabled =
      'apache2.service enabled\ncups.service disabled\nsbd.service \ncorosync.service disabled\ndrbd.service masked\nnone.service \n';
    expect(parseUnits(loaded, enabled)).toEqual({
      'apache2.service': { load: 'loaded', active: 'active', sub: 'running', enabled: 'enabled' },
      'cups.service': { load: 'loaded', active: 'failed', sub: 'failed', enabled: 'disabled' },
      'sbd.service': { load: 'not-found', active: 'inactive', sub: 'dead', enabled: '' },
      'corosync.service': { load: 'loaded', active: 'inactive', sub: 'dead', enabled: 'disabled' },
      'drbd.service': { load: 'masked', active: 'inactive', sub: 'dead', enabled: 'masked' },
      'none.service': { load: 'not-found', active: 'inactive', sub: 'dead', enabled: '' },
    });
  });
});

describe('parseQuorum', () => {
  // Based on corosync-qdevice(8) and the source of corosync-quorumtool.
  const withDevice = `Quorum information
------------------
Nodes:            2
Node ID:          1
Ring ID:          1.9
Quorate:          No

Votequorum information
----------------------
Expected votes:   3
Highest expected: 3
Total votes:      1
Quorum:           2 Activity blocked
Flags:            Qdevice

Membership information
----------------------
    Nodeid      Votes    Qdevice Name
         1          1    A,V,NMW node1 (local)
         2          1    A,V,NMW node2
         0          1            Qdevice
`;
  it('does not list a quorum device as a member', () => {
    expect(parseQuorum(withDevice)).toEqual({
      nodeId: 1,
      quorate: false,
      expectedVotes: 3,
      totalVotes: 1,
      flags: ['Qdevice'],
      members: [
        { nodeId: 1, votes: 1, name: 'node1' },
        { nodeId: 2, votes: 1, name: 'node2' },
      ],
    });
  });

  it('rejects an error message', () => {
    expect(() => parseQuorum('Cannot initialize CFG service')).toThrow(
      'no "Node ID" field: "Cannot initialize',
    );
  });
});

describe('parseCorosyncConf', () => {
  const conf = `# the lab
totem {
    version: 2
    cluster_name: halab
    interface {
        linknumber: 0
    }
}
nodelist {
    node {
        ring1_addr: 10.1.1.1
        ring0_addr: 192.168.56.11
        name: node1
        nodeid: 1
    }
    node {
        ring0_addr: node2
        nodeid: 2
    }
}
quorum {
    provider: corosync_votequorum
    two_node: 1
}
`;
  it("lists each node's addresses in link order", () => {
    const { clusterName, twoNode, nodes, defect, sha256 } = parseCorosyncConf(conf);
    expect({ clusterName, twoNode }).toEqual({ clusterName: 'halab', twoNode: true });
    expect(nodes).toEqual([
      { name: 'node1', addresses: ['192.168.56.11', '10.1.1.1'] },
      { name: 'node2', addresses: ['node2'] },
    ]);
    expect(defect).toBeNull();
    expect(sha256).not.toBe(parseCorosyncConf(`${conf} `).sha256);
  });

  it.each([
    ['totem {\n version: 2\n', 'corosync.conf:2: Missing closing brace'],
    ['}\n', 'corosync.conf:1: Unexpected closing brace'],
    [
      'totem {\n version 2\n}\n',
      'corosync.conf:2: Line is not opening or closing section or key value',
    ],
    ['quorum { two_node: 1 }\n', "corosync.conf:1: Extra characters after opening bracket '{'"],
    ['quorum {\n} # the end\n', "Extra characters before or after closing bracket '}'"],
    ['{\n}\n', "Missing section name before opening bracket '{'"],
    ['\uFEFFtotem {\n version: 2\n}\n', 'Can\'t store key "<BOM>totem.version"'],
    ['\uFEFF# the lab\n', '(the line contains a byte order mark'],
    ['totem {\n\u00A0 version: 2\n}\n', 'Can\'t store key "totem.<NBSP> version"'],
    ['totem\u00A0{\n version: 2\n}\n', 'Can\'t store key "totem<NBSP>.version"'],
    ['totem {\n\u00A0\n}\n', 'corosync.conf:2: Line is not opening'],
    ['totem {\n\u200B version: 2\n}\n', 'a zero-width character'],
  ])('rejects %j', (text, message) => {
    expect(() => parseCorosyncConf(text)).toThrow(message);
  });

  it('merges repeated sections, uses the last value of a key and accepts CRLF', () => {
    const { twoNode, nodes, defect } = parseCorosyncConf(
      `${conf.replace('ring1_addr: 10.1.1.1', '')}quorum {\r\n  two_node: 0\r\n  provider:corosync_votequorum\r\n}\r\n`,
    );
    expect({ twoNode, defect, count: nodes.length }).toEqual({
      twoNode: false,
      defect: null,
      count: 2,
    });
  });

  it.each<[string, (text: string) => string, string | null]>([
    ['no changes', (text) => text, null],
    [
      'no provider',
      (text) => text.replace('provider: corosync_votequorum', ''),
      'sets no quorum provider',
    ],
    ['a misspelt provider key', (text) => text.replace('provider', 'provder'), 'sets no quorum'],
    [
      'no quorum section',
      (text) => text.replace(/quorum \{[^}]*\}/, ''),
      'sets no quorum provider',
    ],
    [
      'a misspelt provider',
      (text) => text.replace('votequorum', 'vote_quorum'),
      'is rejected by Corosync: "Invalid quorum provider" (the file has corosync_vote_quorum;',
    ],
    [
      'a no-break space after the provider',
      (text) => text.replace('votequorum', 'votequorum\u00A0'),
      'the file has corosync_votequorum<NBSP>;',
    ],
    [
      'another provider',
      (text) => text.replace('votequorum', 'ykd'),
      'which does not support the two_node option',
    ],
    [
      'two_node and a quorum device',
      (text) => text.replace('two_node: 1', 'two_node: 1\n device {\n model: net\n }'),
      '"two_node and quorum device cannot be configured at the same time!"',
    ],
    [
      'a quorum device and last_man_standing',
      (text) => text.replace('two_node: 1', 'last_man_standing: 1\n device {\n model: net\n }'),
      'quorum.device is not compatible with last_man_standing',
    ],
    [
      'two_node and auto_tie_breaker',
      (text) => text.replace('two_node: 1', 'two_node: 1\n auto_tie_breaker: 1'),
      'so Corosync disables two_node',
    ],
  ])('judges the quorum section of a file with %s', (_, edit, defect) => {
    const good = conf.replace('        ring1_addr: 10.1.1.1\n', '');
    const parsed = parseCorosyncConf(edit(good)).defect;
    if (defect === null) expect(parsed).toBeNull();
    else expect(parsed).toContain(defect);
  });

  it('computes the same hash as sha256sum', () => {
    // printf '' | sha256sum
    expect(parseCorosyncConf('').sha256).toBe(
      'e3b0c44298fc1c149afbf4c8996fb92427ae41e4649b934ca495991b7852b855',
    );
  });
});

describe('DRBD', () => {
  const proc = `version: 8.4.11 (api:1/proto:86-101)
srcversion: 637677C4EAFCF5D1D5446B0
 0: cs:Connected ro:Primary/Secondary ds:UpToDate/UpToDate C r-----
    ns:0 nr:0 dw:0 dr:0 al:8 bm:0 lo:0 pe:0 ua:0 ap:0 ep:1 wo:f oos:0
11: cs:StandAlone ro:Primary/Unknown ds:UpToDate/DUnknown   r-----
`;

  it('parses several volumes', () => {
    const text = `r0 role:Primary suspended:no
  volume:0 minor:0 disk:UpToDate blocked:no
  volume:1 minor:1 disk:Inconsistent blocked:no
  peer connection:Connected role:Secondary congested:no
    volume:0 replication:Established peer-disk:UpToDate resync-suspended:no
    volume:1 replication:SyncTarget peer-disk:UpToDate done:19.40

`;
    expect(parseDrbdText(text, proc)).toEqual([
      {
        name: 'r0',
        role: 'Primary',
        volumes: [{ disk: 'UpToDate' }, { disk: 'Inconsistent' }],
        peers: [
          {
            name: 'peer',
            connection: 'Connected',
            role: 'Secondary',
            volumes: [
              { disk: 'UpToDate', replication: 'Established' },
              { disk: 'UpToDate', replication: 'SyncTarget', syncPercent: 19.4 },
            ],
          },
        ],
      },
    ]);
  });

  it('rejoins lines that drbdsetup wrapped at 80 columns', () => {
    const name = 'a-resource-with-a-name-that-leaves-no-room-for-its-role-in-a-line-of-80-columns';
    const text = `${name}
    role:Secondary suspended:no
  volume:0 minor:0 disk:Inconsistent
      blocked:no
  peer connection:Connected
      role:Primary congested:no
    volume:0 replication:SyncTarget peer-disk:UpToDate done:19.40
        resync-suspended:no
    volume:1 replication:PausedSyncT peer-disk:UpToDate done:0.00
        resync-suspended:user,dependency

`;
    const [parsed, ...others] = parseDrbdText(text, proc);
    expect(others).toEqual([]);
    expect(parsed).toEqual({
      name,
      role: 'Secondary',
      volumes: [{ disk: 'Inconsistent' }],
      peers: [
        {
          name: 'peer',
          connection: 'Connected',
          role: 'Primary',
          volumes: [
            { disk: 'UpToDate', replication: 'SyncTarget', syncPercent: 19.4 },
            { disk: 'UpToDate', replication: 'PausedSyncT', syncPercent: 0 },
          ],
        },
      ],
    });
  });

  it('finds a StandAlone peer in /proc/drbd', () => {
    const text = 'r1 role:Primary suspended:no\n  volume:0 minor:11 disk:UpToDate blocked:no\n\n';
    expect(parseDrbdText(text, proc)[0]?.peers).toEqual([
      {
        name: 'peer',
        connection: 'StandAlone',
        role: 'Unknown',
        volumes: [{ disk: 'DUnknown', replication: 'Off' }],
      },
    ]);
    expect(parseDrbdText(text, '')[0]?.peers).toEqual([]);
  });

  it('returns no resources if DRBD is not configured, and rejects an error message', () => {
    expect(parseDrbdText('# No currently configured DRBD found.\n', proc)).toEqual([]);
    expect(() => parseDrbdText('drbdsetup: command failed\n', proc)).toThrow('drbdsetup status');
  });

  it('parses the JSON of DRBD 9', () => {
    const json = JSON.stringify([
      {
        name: 'r0',
        'node-id': 0,
        role: 'Primary',
        devices: [{ volume: 0, minor: 0, 'disk-state': 'UpToDate' }],
        connections: [
          {
            'peer-node-id': 1,
            name: 'node2',
            'connection-state': 'Connected',
            'peer-role': 'Secondary',
            peer_devices: [
              {
                volume: 0,
                'replication-state': 'Established',
                'peer-disk-state': 'UpToDate',
                'percent-in-sync': 100,
              },
              {
                volume: 1,
                'replication-state': 'SyncSource',
                'peer-disk-state': 'Inconsistent',
                'percent-in-sync': 42.5,
              },
            ],
          },
          {
            'peer-node-id': 2,
            name: 'storage',
            'connection-state': 'Connecting',
            'peer-role': 'Unknown',
          },
        ],
      },
    ]);
    expect(parseDrbdJson(json)).toEqual([
      {
        name: 'r0',
        role: 'Primary',
        volumes: [{ disk: 'UpToDate' }],
        peers: [
          {
            name: 'node2',
            connection: 'Connected',
            role: 'Secondary',
            volumes: [
              { disk: 'UpToDate', replication: 'Established' },
              { disk: 'Inconsistent', replication: 'SyncSource', syncPercent: 42.5 },
            ],
          },
          { name: 'storage', connection: 'Connecting', role: 'Unknown', volumes: [] },
        ],
      },
    ]);
    expect(() => parseDrbdJson('status: unrecognized option')).toThrow('drbdsetup status --json');
  });
});
