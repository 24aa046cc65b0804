import { expect, it } from 'vitest';
import type { Drill, Lesson } from '../../src/course/model/lesson.ts';
import {
  createEmptyProgress,
  markDrillPassed,
  type Progress,
} from '../../src/course/progress/progress.ts';
import { buildLessonView, buildTimelineView } from '../../src/web/views.ts';
import { heartbeatCourse } from '../app/live/view-builder.ts';
import { recordedOutage } from '../fixtures/outage.ts';

const outage = recordedOutage('link-back');
const title = 'Power <cut>';

it("includes the lesson's summary", () => {
  const [first] = heartbeatCourse.lessons as [Lesson];
  const lesson = { ...first, text: { ...first.text, summary: '## In production' } };
  expect(buildLessonView(heartbeatCourse, lesson, createEmptyProgress()).summary).toBe(
    '## In production',
  );
});

it('renders an outage timeline with a caption', () => {
  const { svg, caption } = buildTimelineView({ title, outage }) ?? {};
  expect(svg).toMatch(/^<svg [^>]*viewBox="0 0 560 /);
  expect(svg).toContain('<title>Power &lt;cut&gt;</title>');
  expect(caption).toBe('Phases: detection 3.3 s, start 1.8 s. storage lost 46 samples.');
});

it('renders only the samples if the phases are unknown, and nothing without an outage', () => {
  const { svg, caption } = buildTimelineView({ title, outage: { ...outage, parts: null } }) ?? {};
  expect(svg).toContain('46 lost');
  expect(caption).toBe('storage lost 46 samples.');
  expect(buildTimelineView({ title, outage: null })).toBeNull();
});

it('renders the same timeline from stored progress, and none if none is stored', () => {
  const lesson = heartbeatCourse.lessons.find(({ drills }) => drills.length > 0) as Lesson;
  const [drill] = lesson.drills as [Drill];
  const buildDrillView = (progress: Progress) =>
    buildLessonView(heartbeatCourse, lesson, progress).drills[0];
  const progress = markDrillPassed(createEmptyProgress(), lesson.id, drill.id, outage, new Date());
  expect(buildDrillView(progress)?.timeline).toEqual(
    buildTimelineView({ title: drill.title, outage }),
  );
  delete progress.lessons[lesson.id]?.drills[drill.id]?.timeline;
  expect(buildDrillView(progress)).toMatchObject({
    passedAt: expect.any(String),
    outageSeconds: 5.1,
    timeline: null,
  });
});
