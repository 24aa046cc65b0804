import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { splitLessonText } from '../../../src/course/text/lesson-text.ts';
import {
  convertToSteps,
  extractSolutionText,
  hidesCommands,
  repeatUntilMatch,
  selectSolutionSections,
} from '../../../src/course/text/solution-sections.ts';
import { createStubLab } from '../../../src/lab/state/lab.ts';
import { defaultTopology } from '../../../src/lab/state/topology.ts';

/** Loads a lesson with one task. An argument in angle brackets is a marker. */
function split(...lines: string[]) {
  const problems: string[] = [];
  const markdown = ['Intro', '<task: one>', ...lines].join('\n').replace(/<(.*)>/g, '<!-- $1 -->');
  const { tasks } = splitLessonText(markdown, {
    machines: 2,
    topology: defaultTopology,
    variables: createStubLab('test').variables,
    ids: null,
    report: (message) => void problems.push(message),
  });
  return { text: tasks.one ?? '', problems };
}

it('shows examples to everyone, and solutions only in a walk-through', () => {
  const { text } = split('Goal', '<example>', 'A', '<end>', 'Then', '<solution>', 'B', '<end>');
  expect(selectSolutionSections(text, false)).toBe('Goal\nA\nThen');
  expect(selectSolutionSections(text, true)).toBe('Goal\nA\nThen\nB');
  expect(extractSolutionText(text)).toBe('A\n\nB');
  expect(hidesCommands(text)).toBe(true);
  expect(hidesCommands(split('<example>', 'A', '<end>').text)).toBe(false);
});

it('leaves out the commands for labs of another size, however the sections nest', () => {
  const { text, problems } = split(
    ...['<solution>', 'A', '<machines: 3>', 'B', '<end>', 'C', '<end>'],
    ...['<machines: 3>', '<solution>', 'D', '<end>', '<end>'],
  );
  expect([extractSolutionText(text), problems]).toEqual(['A\nC', []]);
});

it.each([
  [['<solution>', 'A'], 'has no <!-- end -->'],
  [['<solution>', '<example>', '<end>'], 'the "solution" section that starts on line 3 needs'],
  [['<summary>', '<solution>', '<end>'], 'allowed only in the main text of a task'],
])('refuses %j', (lines, problem) => {
  expect(split(...lines).problems).toEqual([expect.stringContaining(problem)]);
});

it('converts the commands of one tool to a script for each target', () => {
  const markdown = [
    '```',
    'node1$ sudo -u postgres psql',
    'output',
    'node1$ sudo crm configure',
    'crm(live/node1)configure# commit',
    '```',
    '<!-- pcs -->\n```\nnode1$ sudo pcs status\n```\n<!-- end -->',
    '```text on=active until=^Primary',
    '$ sudo drbdadm up r0',
    '$ sudo drbdadm role r0',
    '```',
  ].join('\n');
  expect(convertToSteps(markdown, 'crmsh')).toEqual([
    {
      on: 'node1',
      run: "sudo -u postgres psql\ncrm configure <<'END_OF_INPUT'\ncommit\nEND_OF_INPUT",
    },
    {
      on: 'active',
      run: "drbdadm up r0\nuntil drbdadm role r0 2>&1 | grep -qE -e '^Primary'; do sleep 2; done",
    },
  ]);
});

it.each(['echo up # note', 'echo up; true', 'cat <<END\nup\nEND'])('waits for %j', (command) => {
  const script = `${repeatUntilMatch(command, '^up$')}; echo done`;
  expect(execFileSync('bash', ['-c', script], { encoding: 'utf8', timeout: 10_000 })).toBe(
    'done\n',
  );
});
