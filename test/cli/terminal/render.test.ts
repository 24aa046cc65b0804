import { fileURLToPath } from 'node:url';
import { describe, expect, it } from 'vitest';
import type { DrillResult } from '../../../src/app/drills/run.ts';
import type { FormattedVerdict } from '../../../src/checks/verdict.ts';
import { renderLessons } from '../../../src/cli/terminal/render/course.ts';
import { renderDoctorResults } from '../../../src/cli/terminal/render/doctor.ts';
import { renderDrill } from '../../../src/cli/terminal/render/drill.ts';
import { renderError } from '../../../src/cli/terminal/render/error.ts';
import { renderTableWithDetails } from '../../../src/cli/terminal/render/lab.ts';
import {
  renderDrillIntroduction,
  renderHint,
  renderLesson,
  renderLessonEnd,
  renderSolution,
  renderTask,
} from '../../../src/cli/terminal/render/lesson.ts';
import { renderVerdicts } from '../../../src/cli/terminal/render/verdicts.ts';
import { createStyle } from '../../../src/cli/terminal/style.ts';
import { loadCourse } from '../../../src/course/load/load.ts';
import { createEmptyProgress, markTaskDone } from '../../../src/course/progress/progress.ts';
import { defaultLayout, getMachines } from '../../../src/lab/state/topology.ts';
import { getLabVariables } from '../../../src/lab/state/variables.ts';
import { ExitCode, HalabError } from '../../../src/util/errors.ts';

const style = createStyle();
const machines = getMachines(defaultLayout);
const course = loadCourse(fileURLToPath(new URL('course', import.meta.url)), {
  machines,
  variables: getLabVariables(defaultLayout),
});
const [names, address] = course.lessons;
if (names === undefined || address === undefined)
  throw new Error('The test course must have two lessons.');
const [hosts] = names.tasks;
const [free] = address.tasks;
if (hosts === undefined || free === undefined)
  throw new Error('Each test lesson must have a task.');

const expectGolden = (text: string, name: string): Promise<void> =>
  expect(`${text}\n`).toMatchFileSnapshot(`golden/${name}.txt`);

/** Builds a verdict with the given text. The renderers ignore its code and data. */
const verdictWith = (
  text: Pick<FormattedVerdict, 'status' | 'expectation' | 'evidence'>,
): FormattedVerdict => ({ permanent: false, ...text }) as FormattedVerdict;

const verdicts = [
  verdictWith({
    status: 'passed',
    expectation: '/etc/hosts on node1 and node2 says that node1 is 192.168.56.11',
    evidence: 'node1 and node2 know node1 as 192.168.56.11.',
  }),
  verdictWith({
    status: 'failed',
    expectation:
      '192.168.56.100 is on exactly one node, and a resource of the cluster put it there, started and managed',
    evidence:
      'node2 has 192.168.56.100, but no resource of the cluster manages it: it was added by hand.\n\u001b[31mip address show\u001b[0m lists it on eth1.',
  }),
];

const drill: DrillResult = {
  drill: 'power-cut',
  title: 'Cut the power to the active node',
  passed: true,
  status: 'passed',
  fault: 'The power to node1 was cut.',
  overload: null,
  outage: {
    seconds: 29.31,
    longestSeconds: 29.31,
    longestFrom: 0,
    causes: { detection: 'consensus=6000ms, token=5000ms' },
    lines: [
      {
        at: 11.2,
        node: 'node2',
        text: 'corosync: [TOTEM ] Failed to receive the leave message. failed: 1',
      },
    ],
    recovered: true,
    samples: 900,
    lost: 293,
    intervals: [],
    client: 'storage',
    limitSeconds: 90,
    parts: { detection: 11.2, fencing: null, stop: null, promotion: 2, start: 16.1, client: null },
    verdict: verdictWith({
      status: 'passed',
      expectation: 'storage reaches 192.168.56.100 again in less than 90 s',
      evidence: 'The outage lasted 29.3 s.',
    }),
  },
  verdicts: verdicts.slice(0, 1),
};

describe('output at 80 columns', () => {
  it('renders verdicts', () => expectGolden(renderVerdicts(verdicts, style), 'verdicts'));

  it('marks an unknown verdict with "?"', () => {
    const verdict = verdictWith({ status: 'unknown', expectation: 'a', evidence: 'Timed out.' });
    expect(renderVerdicts([verdict], style)).toBe('? a\n    Timed out.');
  });

  it('marks a host check that timed out with "?"', () => {
    const result = { id: 'ssh', title: 'ssh', found: 'timed out', needed: 'ssh', fix: null };
    expect(renderDoctorResults([{ ...result, status: 'unknown' }], style)).toMatch(
      /^\? ssh: could not be checked: timed out\n/,
    );
  });

  it('renders host results', () =>
    expectGolden(
      renderDoctorResults(
        [
          {
            id: 'ssh',
            title: 'OpenSSH client',
            status: 'ok',
            found: 'OpenSSH_9.2p1',
            needed: 'ssh',
            fix: null,
          },
          {
            id: 'vagrant',
            title: 'Vagrant',
            status: 'too-old',
            found: 'Vagrant 2.2.19',
            needed: 'Vagrant 2.3 or newer',
            fix: {
              explanation:
                'Install the package of your distribution, or a newer one from its maker.',
              packages: ['vagrant'],
              commands: ['sudo apt-get install --no-install-recommends vagrant'],
            },
          },
          {
            id: 'kvm',
            title: 'Hardware acceleration',
            status: 'warning',
            found: '/dev/kvm is there, but a guest does not boot with it',
            needed: 'KVM',
            fix: null,
          },
          {
            id: 'disk',
            title: 'Disk',
            status: 'missing',
            found: '100 MiB are free',
            needed: '4096 MiB',
            fix: { explanation: 'Free some disk space.', packages: [], commands: [] },
          },
        ],
        style,
      ),
      'doctor-results',
    ));

  it('renders a passed drill', () => expectGolden(renderDrill(drill, style), 'drill'));

  it('renders a failed drill', async () => {
    const { outage } = drill;
    if (outage === null) throw new Error('The test drill must have an outage.');
    const verdict = verdictWith({
      status: 'failed',
      expectation: outage.verdict.expectation,
      evidence: 'The client still gets no response.',
    });
    await expectGolden(
      renderDrill(
        {
          ...drill,
          passed: false,
          status: 'failed',
          outage: { ...outage, recovered: false, verdict },
        },
        style,
      ),
      'drill-failed',
    );
  });

  it('omits the outage of a drill that measures none', () => {
    expect(renderDrill({ ...drill, outage: null }, style)).not.toContain('Outage');
  });

  it('renders a lab status', () =>
    expectGolden(
      renderTableWithDetails(
        ['Machine', 'Role', 'Address', 'State'],
        machines.map(({ name, role, ip }) => [
          name,
          role,
          ip,
          name === 'node2'
            ? 'running, but does not answer: connection refused after 5 seconds of trying'
            : 'running',
        ]),
        [
          ['Lab', 'default'],
          ['Hypervisor', 'QEMU (software emulation)'],
          ['Lesson', 'A virtual IP that moves, task 2 of 4'],
          ['Disk', '1.2 GiB'],
        ],
        style,
      ),
      'status',
    ));

  it('renders the lesson list', async () => {
    await expectGolden(renderLessons(course, createEmptyProgress(), style), 'lessons');
    const done = markTaskDone(createEmptyProgress(), 'names', 'hosts', 'seen', new Date());
    await expectGolden(renderLessons(course, done, style), 'lessons-done');
  });

  it('renders a lesson, a task, a hint, a solution and the end of a lesson', () =>
    expectGolden(
      [
        renderLesson(course, names, 'default', 'pcs', style),
        renderTask(names, hosts, false, 'pcs', style),
        renderHint(hosts, 1, 'pcs', style),
        renderSolution(hosts, 'pcs', style),
        renderSolution(free, 'crmsh', style),
        renderLessonEnd(course, createEmptyProgress(), names, style),
      ].join('\n\n'),
      'lesson',
    ));
});

describe('renderError', () => {
  const error = new HalabError('The machines could not all be brought up.', {
    reason: 'vagrant up ended with exit code 1:\nnot enough memory',
    next: 'halab doctor',
    exitCode: ExitCode.error,
  });

  it('shows the message, reason and next step, without a stack trace', () => {
    expect(renderError(error, { style })).toBe(
      [
        '✗ The machines could not all be brought up.',
        '  vagrant up ended with exit code 1:',
        '  not enough memory',
        '  Next: halab doctor',
      ].join('\n'),
    );
  });

  it('shows the stack trace in verbose mode', () => {
    expect(renderError(error, { style, verbose: true })).toContain('render.test.ts');
  });

  it('reports any other error as a bug, with its stack trace', () => {
    const text = renderError(new TypeError('x is undefined'), { style });
    expect(text).toContain('Internal error (this is a bug in halab): x is undefined');
    expect(text).toContain('render.test.ts');
  });

  it('shows a thrown value that is not an Error', () => {
    expect(renderError({ odd: true }, { style })).toContain('odd: true');
  });
});

it('ends a failed drill with the warning about host overload', () => {
  expect(
    renderDrill({ ...drill, passed: false, status: 'failed', overload: 'Overloaded.' }),
  ).toMatch(/Overloaded\.$/);
});

it('renders a drill with the ID "constructor" that has no text', () => {
  const [cut] = address.drills;
  if (cut === undefined) throw new Error('The test lesson must have a drill.');
  expect(renderDrillIntroduction(address, { ...cut, id: 'constructor' }, 'pcs', style)).toMatch(
    /^Drill: /,
  );
});

it('includes the lab name in the glossary command', () => {
  expect(renderLesson(course, names, 'b', 'pcs', style)).toContain('halab --lab b glossary');
});

describe('renderLessonEnd', () => {
  const renderWithSummary = (summary: string): string =>
    renderLessonEnd(
      course,
      createEmptyProgress(),
      { ...names, text: { ...names.text, summary } },
      style,
    );

  it('shows the summary between the takeaways and the man pages', () => {
    expect(renderWithSummary('## In production\n\n- Use DNS.')).toMatch(
      /What you have learned\n.*\n\nIn production\n\n• Use DNS\.\n\nMan pages/s,
    );
  });

  it('prints each URL of the summary once and does not split it', () => {
    const url = `https://docs.invalid/${'long_path-'.repeat(12)}?a=1&b=2#end`;
    for (const link of [url, `<${url}>`, `[The manual](${url})`])
      expect(renderWithSummary(`- See ${link}`).split(url)).toHaveLength(2);
  });
});
