import { afterEach, beforeEach, expect, it } from 'vitest';
import { type CourseState, openCourseState } from '../../src/app/course/course-state.ts';
import { loadHandout, renderHandout } from '../../src/app/handout/handout.ts';
import { markDrillPassed, markTaskDone } from '../../src/course/progress/progress.ts';
import { until } from '../support/wait.ts';
import { EventSubscriber, TestClient } from './client.ts';
import { type InMemoryServer, serveInMemory } from './in-memory-server.ts';
import { addLayeredCourse, question } from './layered-course.ts';

let served: InMemoryServer;
let client: TestClient;
let page: EventSubscriber;
let courseState: CourseState;
beforeEach(async () => {
  served = await serveInMemory({ labState: { course: 'layered' }, prepare: addLayeredCourse });
  client = new TestClient(served.server);
  page = new EventSubscriber(client.socket('/api/events'));
  courseState = await openCourseState('test');
  await until(() => expect(page.lessons.layers).toBeDefined());
});
afterEach(() => served.close());

const passTask = (id: string) =>
  courseState.update((progress) => markTaskDone(progress, 'layers', id, '', new Date()));
const passDrill = (id: string) =>
  courseState.update((progress) => markDrillPassed(progress, 'layers', id, null, new Date()));
const readLesson = (): string => JSON.stringify(page.lessons.layers);

it('sends debriefs, answers and the end of a part only after the learner has reached them', async () => {
  expect(page.received.course?.course.lessons[0]?.part).toMatch(/^Basics /);
  expect(readLesson()).not.toMatch(/Result for|Drill result|You have built|"answer":"On/);
  expect(page.lessons.layers?.dueDrill).toBeNull();
  passTask('first');
  await until(() => expect(page.lessons.layers?.dueDrill).toBe('early'));
  expect(page.lessons.layers?.tasks[0]?.debrief).toBe('Result for pcs.\n');
  passDrill('early');
  await until(() => expect(page.lessons.layers?.drills[1]?.question).toEqual(question));
  expect(page.lessons.layers).toMatchObject({ dueDrill: null, partEnd: '' });
  passTask('second');
  passDrill('late');
  await until(() => expect(page.lessons.layers?.partEnd).toContain('You have built something.'));
});

it('stores the chosen tool, and sends only its texts, hints and solutions', async () => {
  const request = { lesson: 'layers', task: 'first' };
  expect(page.lessons.layers?.tasks[0]?.needsFlavour).toBe(true);
  await client.runAction('hint', request);
  await client.runAction('flavour', { flavour: 'crmsh' });
  expect(courseState.progress().flavour).toBe('crmsh');
  const { solution } = await client.runAction('solution', request);
  expect(solution?.[0]?.run).toBe('crm status');
  passTask('first');
  passDrill('early');
  await until(() => expect(readLesson()).toContain('Drill result for crmsh'));
  expect(readLesson()).toContain('Hint for crmsh');
  expect(readLesson()).not.toMatch(/pcs|"needsFlavour":true/);
});

it('prints the layers in a handout, with a drill after the task that it follows', () => {
  const handout = loadHandout('layered');
  expect(renderHandout(handout, { mode: 'shown' })).toMatch(
    new RegExp(
      [
        ...['Basics \\(about', 'Basics · Lesson 1', 'With pcs:', 'With crmsh:', 'class="picture"'],
        ...['First task', 'class="goal"', '<details class="detail" open>', 'Result for pcs'],
        ...['Drill 1</span> Early cut', 'Where will it run', `Answer:</strong> ${question.answer}`],
        ...['Second task', 'Drill 2</span> Late cut', 'You have built something'],
      ].join('.*'),
      's',
    ),
  );
  const workbook = renderHandout(handout, { mode: 'omitted', flavour: 'crmsh' });
  expect(workbook).toMatch(/Introduction for crmsh.*Caveat for crmsh.*Where will it run/s);
  expect(workbook).not.toMatch(/pcs|With crmsh|Result for|Answer:/);
});
