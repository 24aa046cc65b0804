import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join, relative } from 'node:path';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createLesson } from '../../../../src/course/authoring/scaffold.ts';
import { readCourseTopology } from '../../../../src/course/load/course-topology.ts';
import { readAllVariants } from '../../../../src/course/load/exams.ts';
import { lintCourse, loadCourse } from '../../../../src/course/load/load.ts';
import { formatDiagnostic, LessonError } from '../../../../src/course/yaml/diagnostic.ts';
import { createStubLab } from '../../../../src/lab/state/lab.ts';
import { defaultTopology, type Topology } from '../../../../src/lab/state/topology.ts';
import { packageRoot } from '../../../../src/util/paths.ts';
import { shopDir } from '../../../fixtures/shop.ts';
import { threeNodes } from '../../topologies.ts';

let dir = '';
beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-topology-'));
});
afterEach(() => rmSync(dir, { recursive: true }));

const lint = (): string[] =>
  lintCourse(dir).map((problem) =>
    formatDiagnostic({ ...problem, file: relative(dir, problem.file) }),
  );

/** Replaces text in a file. Returns FILE:LINE:COLUMN of the "§" in `after`, which is left out. */
function replace(file: string, before: string | RegExp, after: string): string {
  const source = readFileSync(join(dir, file), 'utf8');
  expect(source).toMatch(before);
  const marked = source.replace(before, () => after);
  writeFileSync(join(dir, file), marked.replace('§', ''));
  const lines = marked.slice(0, marked.indexOf('§') + 1).split('\n');
  return `${file}:${lines.length}:${lines.at(-1)?.length}`;
}

describe('the example course of the authoring guide', () => {
  const [course, lesson, text] = ['course.yaml', 'vrrp/lesson.yaml', 'vrrp/lesson.md'];
  beforeEach(() => {
    const guide = readFileSync(join(packageRoot, 'docs/authors/topology.md'), 'utf8');
    mkdirSync(join(dir, 'vrrp'));
    const blocks = guide.matchAll(/^`gateways\/(\S+)`:\n\n(`{3,})\w+\n(.*?)^\2$/gms);
    for (const [, file = '', , content = ''] of blocks) writeFileSync(join(dir, file), content);
  });

  it('passes lint, and loads with its own machines', () => {
    expect(lint()).toEqual([]);
    const lab = createStubLab('test', { topology: readCourseTopology(dir) });
    expect(loadCourse(dir, lab).lessons).toMatchObject([
      {
        machines: 3,
        tasks: [{ solution: { pcs: [{ on: ['gw1', 'gw2'] }] } }],
        drills: [{ fault: { parameters: { link: 'lan' } } }],
      },
    ]);
  });

  it('gets a new lesson that lacks only its text', () => {
    createLesson(dir, 'next');
    expect(lint()).toEqual([expect.stringContaining('TODO'), expect.stringContaining('TODO')]);
  });

  const node = 'name: gw1, role: node';
  it.each([
    [course, 'name: gw2', 'name: §gw1', 'used twice'],
    [course, '[vrrp]', '[vrrp, §pacemaker/node-setup]', 'lacks: node1, node2, storage'],
    [course, 'name: gw2', 'name: §constructor', 'reserved'],
    [course, 'name: gw2', 'name: §idle', 'reserved'],
    [course, 'name: gw2', 'name: §gw1_lan', 'expected a host name'],
    [course, '[lan, wan]', '[lan, §lan]', 'used twice'],
    [course, '[lan, wan]', '[lan, §eth2]', 'reserved'],
    [course, 'topology:', 'topology:\n  addons: [§mysql]', 'unknown name "mysql"'],
    [course, '[lan]', '[§dmz]', 'expected one of lan, wan'],
    [course, node, 'name: gw1, role: §router', 'expected one of node, '],
    [course, node, `${node}, §disk: []`, 'Did you mean "disks"?'],
    [course, node, `${node}, networks: [§wan, lan]`, 'must be on the first network'],
    [course, node, `${node}, optional: §true`, 'must come after all others'],
    [
      course,
      /wan\].*?role: node/s,
      `§wan]\n  machines:\n    - { ${node}, networks: [lan]`,
      'connects 1',
    ],
    [course, /- \{.*role: node/s, '§- { name: web, role: server', 'the role "node"'],
    [
      course,
      /- \{.*role: client/s,
      `§- { ${node} }\n    - { name: pc, role: client, optional: true`,
      'at least 2 machines',
    ],
    [lesson, 'on: nodes', 'on: §node1', 'expected one of gw1, gw2, pc, nodes, all'],
    [lesson, 'on: nodes', 'on: [gw1, §gw3]', 'Did you mean "gw1"?'],
    [lesson, 'from: pc', 'from: §storage', 'expected one of gw1, gw2, pc'],
    [lesson, 'on: "{{active}}"', 'on: §node1', 'found "node1"'],
    [lesson, 'entry: []', 'entry: [{ online: { nodes: [§pc] } }]', 'found "pc"'],
    [lesson, 'entry: []', 'entry: []\nmachines: §2', 'expected 3 as the number of VMs'],
    [lesson, 'link: lan', 'link: §eth3', 'expected one of eth1, eth2, lan, wan'],
    [lesson, 'on: "{{active}}", link: lan', 'on: pc, link: §wan', 'pc has no link "wan"'],
    [lesson, 'ping: "{{vip}}"', 'ping: §""', 'expected an address'],
    [text, 'pc$', '§gw-1$', 'unknown machine in the prompt'],
    [text, 'pc$', '§node1$', 'unknown machine in the prompt'],
    [text, '```text on=nodes', '§```text on=storage', 'found on=storage'],
    [text, '{{vip}}', '§{{pc_wan_ip}}', 'unknown variable'],
  ])('is rejected if %s changes from %s to %j', (file, before, after, message) => {
    const position = replace(file, before, after);
    const problems = lint();
    expect(problems).toEqual([expect.stringContaining(message)]);
    expect(problems[0]).toContain(`${position}:`);
  });

  it('cannot create a lab if its topology is impossible', () => {
    replace(course, 'name: gw2', 'name: gw1');
    expect(() => readCourseTopology(dir)).toThrow(LessonError);
  });

  it('can check an optional machine only in a lab that has it', () => {
    replace(course, 'role: client', 'role: client, optional: true');
    replace(lesson, 'on: nodes', 'on: pc');
    expect(lint()).toEqual([expect.stringContaining('a lab of 2 VMs has no pc VM')]);
    replace(lesson, 'entry: []', 'entry: []\nmachines: 3');
    expect(lint()).toEqual([]);
  });

  it.each(['ping', 'address'])(
    "can use an optional machine as a drill's %s only in a lab that has it",
    (key) => {
      replace(
        course,
        '[lan] }',
        '[lan], optional: true }\n    - { name: web, role: server, optional: true }',
      );
      replace(lesson, `${key}: "{{vip}}"`, `${key}: "{{pc_ip}}"`);
      expect(lint()).toEqual([
        expect.stringContaining('"machines: 3" for pc or "machines: 4" for web'),
      ]);
      replace(lesson, 'entry: []', 'entry: []\nmachines: 3');
      expect(lint()).toEqual([]);
    },
  );

  it('must connect two machines even in its smallest lab', () => {
    replace(course, 'role: client', 'role: client, optional: true');
    replace(course, 'gw2, role: node', 'gw2, role: server, networks: [wan]');
    expect(lint()).toEqual([expect.stringContaining('the first network must connect at least 2')]);
  });

  it('cannot require more memory than a node declares', () => {
    replace(lesson, 'entry: []', 'entry: []\nmemory: 768');
    expect(lint()).toEqual([]);
    replace(course, node, `${node}, memory: 512`);
    expect(lint()).toEqual([expect.stringContaining('gives gw1 only 512 MiB')]);
  });

  it.each([
    [{ disks: [] }, 'at least "disks: [256]" for node1'],
    [{ role: 'node' }, 'the role "storage" for storage'],
    [{ optional: false }, '"optional: true" for storage'],
  ])('cannot reuse a built-in lesson on machines with %j', (change, message) => {
    const machines = defaultTopology.machines.map((machine) => ({ ...machine, ...change }));
    const topology = JSON.stringify({ ...defaultTopology, machines });
    replace(course, /topology:.*/s, `topology: ${topology}\nlessons: [pacemaker/node-setup]`);
    expect(lint()).toEqual([expect.stringContaining(message)]);
  });
});

describe('incidents', () => {
  beforeEach(() => cpSync(shopDir, dir, { recursive: true }));
  function readVariants(topology: Topology) {
    const { variables } = createStubLab('test', { topology });
    return readAllVariants({ courseDir: dir, topology, lessonIds: ['base'], variables });
  }

  it('start on any node, and use the machine with the role client', () => {
    const machines = [{ name: 'pc', role: 'client' } as const, ...threeNodes.machines];
    const bans = readVariants({ ...threeNodes, machines }).incidents.filter(
      ({ id }) => id === 'ban',
    );
    expect(
      bans.map(({ primary, crash, cluster }) => [primary, ...crash, cluster.clientMachine]),
    ).toEqual([
      ['node1', 'node2', 'pc'],
      ['node2', 'node3', 'pc'],
      ['node3', 'node1', 'pc'],
    ]);
  });

  it('need a machine for the client', () => {
    const machines = threeNodes.machines.map((machine) => ({ ...machine, role: 'node' as const }));
    expect(readVariants({ ...threeNodes, machines }).diagnostics).toMatchObject([
      { message: expect.stringContaining('another machine for the client') },
    ]);
  });

  it.each(['incidents/ban.yaml', 'exams/short.yaml'])(
    'and exams reject an unknown machine in %s',
    (file) => {
      const position = replace(file, /\bon: [^,\n]+/, 'on: §node3');
      expect(lint()).toEqual([expect.stringMatching(`^${position}: .*found "node3"`)]);
    },
  );
});
