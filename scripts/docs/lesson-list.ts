import { listBuiltInCourses } from '../../src/course/model/courses.ts';
import { defaultCourse } from '../../src/lab/state/layout.ts';
import { readYaml } from './read-yaml.ts';

interface CourseOutline {
  readonly title: string;
  readonly lessons: readonly string[];
  readonly parts?: readonly { readonly title: string; readonly from: string }[];
}

interface LessonOutline {
  readonly id: string;
  readonly title: string;
  readonly minutes: number;
  readonly tasks: readonly { readonly title: string }[];
  readonly drills?: readonly { readonly id: string; readonly title: string }[];
}

/** Reads the title and the lessons of a built-in course, including those it shares with another. */
export function readCourseOutline(name: string) {
  const { title, lessons, parts = [] } = readYaml<CourseOutline>(name, 'course.yaml');
  return {
    title,
    parts,
    lessons: lessons
      .map((path) => (path.includes('/') ? path : `${name}/${path}`))
      .map((dir) => ({ ...readYaml<LessonOutline>(dir, 'lesson.yaml'), dir })),
  };
}

const TABLE_HEAD = '| # | Lesson | Title | Minutes |\n|--:|---|---|--:|';

function renderCourse(name: string): string {
  const { title, parts, lessons } = readCourseOutline(name);
  const rows = lessons.flatMap((lesson, index) => {
    const part = parts.find(({ from }) => from === lesson.id);
    return [
      ...(part === undefined ? [] : ['', `### ${part.title}`]),
      ...(part === undefined && index > 0 ? [] : ['', TABLE_HEAD]),
      `| ${index + 1} | \`${lesson.id}\` | [${lesson.title}](../../lessons/${lesson.dir}/lesson.md) | ${lesson.minutes} |`,
    ];
  });
  return `## ${title} (\`${name}\`)\n${rows.join('\n')}\n`;
}

/** Returns the Markdown of docs/learners/lessons.md. */
export const renderLessonList = (): string => `\
# Courses and lessons

<!-- Generated from the lessons by: npx vitest run test/docs -u -->

You can read every lesson before you install halab, or
[print a handout](../help/courses.md#printing-a-handout).

Each course needs its own lab (set of VMs). To take a second course, create a lab with a new name:

\`\`\`sh
halab --lab lb up --course load-balancing  # create the lab "lb"
halab --lab lb                             # take its course
\`\`\`

To skip ahead, add \`--at LESSON\` to the first command. halab then clones the lab from a
[lab image](../help/images.md), which it builds the first time.

![The web UI with the five machines and two networks of the load-balancing course](../pictures/five-machines.png)

${[...new Set([defaultCourse, ...listBuiltInCourses()])].map(renderCourse).join('\n')}`;
