import { mkdirSync, writeFileSync } from 'node:fs';
import { join } from 'node:path';
import { getAddedCoursesDir } from '../../src/course/model/courses.ts';

const forEachTool = (name: string): string =>
  `<!-- pcs -->\n${name} for pcs.\n<!-- crmsh -->\n${name} for crmsh.\n<!-- end -->`;

const example = `<!-- example -->
<!-- pcs -->
~~~
node1$ sudo pcs status
~~~
<!-- crmsh -->
~~~
node1$ sudo crm status
~~~
<!-- end -->
<!-- end -->`.replaceAll('~', '`');

const markdown = `${forEachTool('Introduction')}

\`\`\`diagram
.-------.   takeover   .-------.
| node1 +------------->| node2 |
'-------'              '-------'
\`\`\`

<!-- task: first -->
**Your task:** look at the status.

- Use either node.

${'This paragraph makes the task longer than the screen.\n\n'.repeat(20)}
${example}

<!-- detail -->
${forEachTool('Caveat')}

<!-- debrief -->
${forEachTool('Result')}

<!-- task: second -->
**Your task:** look again.

${example}

<!-- drill: late -->
The late drill.

<!-- drill: early -->
${forEachTool('Early drill')}

<!-- debrief -->
${forEachTool('Drill result')}

<!-- summary -->
${forEachTool('Summary')}
`;

export const question = {
  text: 'Where will it run?',
  choices: ['On the same node', 'On the other node'],
  answer: 'On the other node',
};

/**
 * Installs the course "layered". Its only lesson, "layers", has the tasks "first" and "second", and
 * uses every layer of text. The drill "early" follows the first task, and "late" follows the last.
 */
export function addLayeredCourse(): void {
  const dir = join(getAddedCoursesDir(), 'layered');
  mkdirSync(join(dir, 'layers'), { recursive: true });
  // JSON is valid YAML.
  const write = (file: string, content: object): void =>
    writeFileSync(join(dir, file), JSON.stringify({ format: 1, title: 'Layers', ...content }));
  const checks = [{ command: { description: 'It works', on: 'node1', run: 'true', matches: 'x' } }];
  const task = { checks, hints: [forEachTool('Hint')] };
  // biome-ignore lint/suspicious/noThenProperty: `then` is a lesson key, and this is no promise.
  const drill = { fault: { 'power-off': 'node2' }, then: checks, after: checks };
  const parts = [{ title: 'Basics', from: 'layers', summary: 'You have built something.' }];
  write('course.yaml', { track: 'layered', lessons: ['layers'], parts });
  write('layers/lesson.yaml', {
    ...{ id: 'layers', minutes: 5, machines: 2, requires: [], entry: [], manPages: ['crm_mon(8)'] },
    tasks: [
      { ...task, id: 'first', title: 'First task' },
      { ...task, id: 'second', title: 'Second task' },
    ],
    drills: [
      { ...drill, id: 'late', title: 'Late cut' },
      { ...drill, id: 'early', title: 'Early cut', follows: 'first', question },
    ],
    takeaways: ['Text has layers.'],
  });
  writeFileSync(join(dir, 'layers', 'lesson.md'), markdown);
}
