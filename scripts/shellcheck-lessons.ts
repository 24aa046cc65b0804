// Runs ShellCheck on the shell code in the lessons, incidents and exams of the built-in courses.
import { listBuiltInCourses } from '../src/course/model/courses.ts';
import { checkScripts, listCourseScripts } from './lint/lesson-shell.ts';

const courses = listBuiltInCourses();
const warnings = checkScripts(courses.flatMap(listCourseScripts));
if (warnings.length === 0) {
  console.log(`ShellCheck passed on the scripts of ${courses.length} courses.`);
} else {
  console.error([...new Set(warnings)].sort().join('\n\n'));
  console.error('\nFix each warning, or put `# shellcheck disable=CODE # REASON` above its line.');
  process.exitCode = 1;
}
