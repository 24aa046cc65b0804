import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { loadHandout, renderHandout } from '../../app/handout/handout.ts';
import type { Flavour } from '../../course/model/flavours.ts';
import { type GlobalOptions, printText } from '../context.ts';

export async function runCourseExportCommand(
  _global: GlobalOptions,
  course: string,
  lessons: readonly string[],
  { solutions, output, flavour }: { solutions: boolean; output?: string; flavour?: Flavour },
): Promise<void> {
  const mode = solutions ? 'shown' : 'omitted';
  const page = renderHandout(loadHandout(course, lessons), { mode, flavour });
  const file = output ?? `${course}${solutions ? '-solutions' : ''}.html`;
  mkdirSync(dirname(file), { recursive: true });
  writeFileSync(file, page);
  printText(`Wrote ${file}. Open it in a browser to print it or to save it as a PDF.`);
}
