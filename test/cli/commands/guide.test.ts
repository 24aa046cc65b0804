import { afterEach, assert, beforeEach, expect, it, vi } from 'vitest';
import { openCourseState } from '../../../src/app/course/course-state.ts';
import { defaultHandleDeps } from '../../../src/app/lab/handle.ts';
import { runGuideCommand } from '../../../src/cli/commands/guide.ts';
import { markTaskDone } from '../../../src/course/progress/progress.ts';
import { labExists } from '../../../src/lab/state/lab.ts';
import { createImageLab, type ImageLab } from '../../app/images/in-memory-images.ts';

// Runs `halab` without a command and without a terminal.

vi.mock('../../../src/app/images/context.ts', () => ({
  createImageContext: (options: object) => ({ ...fake.context, ...options }),
}));

let fake: ImageLab;
beforeEach(() => {
  fake = createImageLab();
  Object.assign(defaultHandleDeps, fake.context.handleDeps);
});
afterEach(() => {
  vi.restoreAllMocks();
  vi.unstubAllEnvs();
  fake.memory.remove();
});

async function run(lab: string, yes: boolean): Promise<string> {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  vi.spyOn(process.stderr, 'write').mockReturnValue(true);
  expect(await runGuideCommand({ lab, yes, verbose: false, isLabExplicit: true })).toBe(0);
  return write.mock.calls.map(([text]) => text).join('');
}

it("only says what it would do, even if npm's own setting says yes", async () => {
  vi.stubEnv('npm_config_yes', 'true');
  expect(await run('new', false)).toMatch(/Create three VMs.*about\s\d+.*halab --lab new --yes/s);
  expect(labExists('new')).toBe(false);
});

it('prints the introduction only until a task is solved', async () => {
  expect(await run('test', true)).toContain('takes about 20 minutes');
  const { course, update } = await openCourseState('test');
  const [lesson] = course.lessons;
  assert(lesson?.tasks[0]);
  const { id } = lesson.tasks[0];
  update((progress) => markTaskDone(progress, lesson.id, id, '', new Date()));
  vi.mocked(process.stdout.write).mockClear();
  const output = await run('test', true);
  expect(output).toMatch(/test learn.*Task 2/s);
  expect(output).not.toContain('takes about 20 minutes');
});

it('creates the VMs with --yes, and prints the task and the next commands', async () => {
  expect(await run('test', true)).toMatch(/Create 2 VMs.*Task 1.*shell node1.*test check/s);
  expect(fake.memory.power).toEqual({ node1: 'running', node2: 'running' });
});
