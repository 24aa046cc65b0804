import { describe, expect, it } from 'vitest';
import { reportUnlayeredTasks } from '../../../src/course/load/lint/prose.ts';
import { extractGoal, selectFlavour, splitDetail } from '../../../src/course/text/layers.ts';
import { splitLessonText } from '../../../src/course/text/lesson-text.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';

const { state, variables } = createStubLab('test');

function split(taskText: string) {
  const problems: string[] = [];
  const markdown = `Intro\n<!-- task: one -->\n${taskText}`;
  const report = (message: string) => void problems.push(message);
  const ids = { task: ['one'], drill: [] };
  const { topology } = state;
  const text = splitLessonText(markdown, { machines: 3, topology, variables, ids, report });
  reportUnlayeredTasks(markdown, text, report);
  return { text, problems };
}

const GOAL = '**Your task:** do it.\n\n';

describe('selectFlavour', () => {
  const text =
    'A\n<!-- pcs -->\nP\n<!-- crmsh -->\nC\n<!-- end -->\nB\n<!-- crmsh -->\nD\n<!-- end -->';

  it.each([
    ['pcs', 'A\nP\nB\n'],
    ['crmsh', 'A\nC\nB\nD\n'],
  ] as const)('keeps only the sections for %s', (flavour, expected) => {
    expect(selectFlavour(text, flavour)).toBe(expected);
  });

  it('labels the sections if it keeps both', () => {
    expect(selectFlavour(text, null)).toMatch(/With pcs:\*\s+P\s+\*With crmsh:\*\s+C\s+B/);
  });
});

it('separates the main text, the detail and the debrief of a task', () => {
  const { text, problems } = split(`${GOAL}<!-- detail -->\nCaveat\n<!-- debrief -->\nResult`);
  expect(problems).toEqual([]);
  expect(splitDetail(text.tasks.one ?? '')).toEqual({ main: GOAL.trim(), detail: 'Caveat' });
  expect(text.taskDebriefs).toEqual({ one: 'Result' });
});

it('takes a list that follows the goal as a part of it', () => {
  expect(extractGoal(`${GOAL}- First\n- Second\n\nHow`)).toBe(`${GOAL}- First\n- Second`);
  expect(extractGoal(`${GOAL}How\n\n- First`)).toBe(GOAL.trim());
});

const words = 'word '.repeat(248);

it.each([
  [`How\n\n${GOAL}`, 'does not start with its goal'],
  [`${GOAL}${'- A condition\n'.repeat(8)}`, 'is too long'],
  [`${GOAL}${words}`, 'has 252 words of prose'],
  [`${GOAL}<!-- crmsh -->\n${words}\n<!-- end -->`, 'has 252 words of prose'],
  [`${GOAL}<!-- detail -->\n<!-- example -->\n<!-- end -->`, 'only in the main text'],
  [`${GOAL}<!-- detail -->\n<!-- detail -->`, 'more than once'],
  [`${GOAL}<!-- pcs -->\nP\n<!-- example -->\n<!-- end -->`, 'needs an <!-- end -->'],
])('reports the task %j', (taskText, problem) => {
  expect(split(taskText).problems).toEqual([expect.stringContaining(problem)]);
});

it.each([
  `\`\`\`\n${words}\n\`\`\``,
  `<!-- solution -->\n${words}\n<!-- end -->`,
  `<!-- detail -->\n${words}`,
  `<!-- debrief -->\n${words}`,
])('does not count code or hidden text as prose: %#', (rest) => {
  expect(split(`${GOAL}${rest}`).problems).toEqual([]);
});
