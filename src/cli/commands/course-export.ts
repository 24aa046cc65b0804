import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { loadHandout, renderHandout } from '../../app/handout/handout.ts';
import { type GlobalOptions, printText } from '../context.ts';

export async function runCourseExportCommand(
  _global: GlobalOptions,
  course: string,
  lessons: readonly string[],
  { solutions, output }: { readonly solutions: boolean; readonly output?: string },
): Promise<void> {
  const page = renderHandout(loadHandout(course, lessons), solutions);
  const file = output ?? `${course}${solutions ? '-solutions' : ''}.html`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, page);
  printText(`Wrote ${file}. Open it in a browser to print it or to save it as a PDF.`);
}
