import { join } from 'node:path';
import { describe, expect, it } from 'vitest';
import { readCourseTopology } from '../../../src/course/load/course-topology.ts';
import { loadCourse } from '../../../src/course/load/load.ts';
import { getCourseDir, listBuiltInCourses } from '../../../src/course/model/courses.ts';
import { expandHalabInCourse } from '../../../src/course/model/halab-placeholder.ts';
import { splitLessonText } from '../../../src/course/text/lesson-text.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { listMachineCounts } from '../../../src/lab/state/topology.ts';
import { loadBuiltInCourse } from '../../fixtures/built-in-course.ts';

const lab = createStubLab('test');

/** Splits the given lines. Returns the text, and each problem as "LINE: MESSAGE". */
function splitLines(...lines: string[]) {
  const problems: string[] = [];
  const text = splitLessonText(lines.join('\n'), {
    machines: 3,
    topology: lab.state.topology,
    variables: lab.variables,
    ids: null,
    report: (message, line) => problems.push(`${line}: ${message}`),
  });
  return { ...text, problems };
}

describe('the summary', () => {
  it('is empty without a marker', () => {
    expect(splitLines('Intro')).toMatchObject({ summary: '', problems: [] });
  });

  it('extends to the end of the file and has its variables expanded', () => {
    expect(
      splitLines('Intro', '<!-- task: a -->', 'Task', '<!-- summary -->', 'Ping {{vip}}.', ''),
    ).toMatchObject({ tasks: { a: 'Task' }, summary: 'Ping 192.168.56.100.', problems: [] });
  });

  it('ends at the next task or drill', () => {
    expect(
      splitLines('Intro', '<!-- summary -->', 'Summary', '<!-- drill: a -->', 'Drill'),
    ).toMatchObject({ drills: { a: 'Drill' }, summary: 'Summary', problems: [] });
  });

  it('omits a section for another lab size', () => {
    expect(
      splitLines('Intro', '<!-- summary -->', '<!-- machines: 2 -->', 'Two', '<!-- end -->', 'Any'),
    ).toMatchObject({ summary: 'Any', problems: [] });
  });

  it.each([
    [
      ['<!-- summary -->', '<!-- summary -->'],
      '3: the marker <!-- summary --> appears more than once',
    ],
    [['<!-- summary: a -->'], '2: found "summary: a"; expected <!-- summary -->'],
    [
      ['<!-- machines: 2 -->', '<!-- summary -->', '<!-- end -->'],
      '3: the "machines" section that starts on line 2 needs an <!-- end --> before the summary',
    ],
  ])('is rejected with the markers %j', (markers, problem) => {
    expect(splitLines('Intro', ...markers).problems).toEqual([problem]);
  });

  it("has {{halab}} replaced by the lab's command", () => {
    const course = loadCourse(join(import.meta.dirname, '../../fixtures/lessons/valid'), lab);
    const text = splitLines('Intro', '<!-- summary -->', '{{halab}} status');
    const lessons = course.lessons.map((lesson) => ({ ...lesson, text }));
    expect(expandHalabInCourse({ ...course, lessons }, 'classic').lessons[0]?.text.summary).toBe(
      'halab --lab classic status',
    );
  });
});

describe.each(listBuiltInCourses())('the built-in course %s', (name) => {
  const topology = readCourseTopology(getCourseDir(name));
  it.each(listMachineCounts(topology))(
    'ends each lesson with "In production" for %i VMs',
    (machineCount) => {
      const { lessons } = loadBuiltInCourse(
        name,
        createStubLab('test', { topology, machineCount }),
      );
      const others = lessons.filter(
        ({ text }) => !/<!-- detail -->.*\n## In production\n/s.test(text.summary),
      );
      expect(others.map(({ id }) => id)).toEqual([]);
    },
  );
});

describe('debriefs and the challenge', () => {
  it('separates them from the text of the drill', () => {
    expect(
      splitLines(
        'Intro',
        '<!-- drill: a -->',
        'Fault',
        '<!-- debrief -->',
        'Result',
        '<!-- challenge -->',
        'Goal',
      ),
    ).toMatchObject({
      drills: { a: 'Fault' },
      drillDebriefs: { a: 'Result' },
      tasks: { challenge: 'Goal' },
      problems: [],
    });
  });

  it.each([
    ['<!-- task: a -->', '<!-- debrief -->'],
    ['<!-- drill: a -->', '<!-- debrief -->'],
  ])('rejects a debrief after %s and %s', (...markers) => {
    expect(splitLines('Intro', ...markers, '<!-- debrief -->').problems).toEqual([
      '4: <!-- debrief --> is allowed only once in the text of each task or drill',
    ]);
  });
});
