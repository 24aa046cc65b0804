import { expect, it } from 'vitest';
import type { Drill, Lesson } from '../../src/course/lesson.ts';
import { drillPassed, emptyProgress, type Progress } from '../../src/course/progress.ts';
import { lessonView, timelineOf } from '../../src/web/views.ts';
import { classic } from '../app/live/scene.ts';
import { recordedOutage } from '../fixtures/outage.ts';

const outage = recordedOutage('link-back');
const title = 'Power <cut>';

it('draws what an outage went to, for the page, and says it', () => {
  const { svg, caption } = timelineOf({ title, outage }) ?? {};
  expect(svg).toMatch(/^<svg [^>]*viewBox="0 0 560 /);
  expect(svg).toContain('<title>Power &lt;cut&gt;</title>');
  expect(caption).toBe('What it went to: detection 3.3 s, start 1.3 s. storage lost 42 samples.');
});

it('draws the samples where nobody knows what the outage went to, and nothing where none was measured', () => {
  const { svg, caption } = timelineOf({ title, outage: { ...outage, parts: null } }) ?? {};
  expect(svg).toContain('42 lost');
  expect(caption).toBe('storage lost 42 samples.');
  expect(timelineOf({ title, outage: null })).toBeNull();
});

it("draws the same timeline from the lesson's record, and none from that of an older halab", () => {
  const lesson = classic.lessons.find(({ drills }) => drills.length > 0) as Lesson;
  const [drill] = lesson.drills as [Drill];
  const viewOf = (progress: Progress) => lessonView(classic, lesson, progress).drills[0];
  const progress = drillPassed(emptyProgress(), lesson.id, drill.id, outage, new Date());
  expect(viewOf(progress)?.timeline).toEqual(timelineOf({ title: drill.title, outage }));
  delete progress.lessons[lesson.id]?.drills[drill.id]?.timeline;
  expect(viewOf(progress)).toMatchObject({
    passedAt: expect.any(String),
    outageSeconds: 4.6,
    timeline: null,
  });
});
