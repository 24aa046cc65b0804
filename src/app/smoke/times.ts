import { existsSync, readFileSync, writeFileSync } from 'node:fs';
import { availableParallelism, cpus } from 'node:os';
import { join, parse } from 'node:path';
import { builtInCourses } from '../../course/courses.ts';
import type { Flavour } from '../../course/flavours.ts';
import { hasOneWay } from '../../course/one-way.ts';
import { accelerators } from '../../lab/accelerator.ts';
import { createStubLab } from '../../lab/lab.ts';
import { packageVersion } from '../../util/paths.ts';
import { courseOf } from '../session/kept-course.ts';
import type { Session } from '../session/session.ts';
import { drawCompared, drawTimes, timesDocument } from './outages.ts';
import type { SmokeResult } from './results.ts';

/** Asks a node what runs on it: a line a fact, "name: value". */
export const softwareScript = `
. /etc/os-release && echo "system: $PRETTY_NAME"
echo "kernel: $(uname -r)"
dpkg-query --show --showformat='\${Package}: \${Version}\\n' pacemaker corosync heartbeat drbd-utils resource-agents 2> /dev/null
sed -n 's/^version: \\([^ ]*\\).*/DRBD in the kernel: \\1/p' /proc/drbd 2> /dev/null
true
`;

/**
 * Writes the outages of a smoke into the document on failover times, and its pictures beside it; rows of other drills stay.
 * @throws the error of the file system.
 */
export async function writeTimes(
  file: string,
  { lab, course, shell }: Session,
  results: readonly SmokeResult[],
  flavour: Flavour,
): Promise<void> {
  const { accelerator, provider } = lab.record;
  const { name: node = '' } = lab.machines.find(({ role }) => role === 'node') ?? {};
  const { reached, stdout } = await shell.runAsRoot(node, softwareScript, { timeout: 30_000 });
  const measured = {
    at: new Date(),
    halab: packageVersion(),
    flavour: course.lessons.every(({ tasks }) => tasks.every(hasOneWay)) ? null : flavour,
    processor: cpus()[0]?.model ?? 'an unknown processor',
    cores: availableParallelism(),
    accelerator: accelerators[accelerator].title,
    provider,
    software: reached ? stdout : '',
  };
  const before = existsSync(file) ? readFileSync(file, 'utf8') : null;
  const others = await Promise.all(
    builtInCourses().map((name) => courseOf(createStubLab(lab.record.name, { course: name }))),
  );
  const courses = others.some(({ track }) => track === course.track) ? others : [...others, course];
  const { dir, name } = parse(file);
  const document = timesDocument(results, measured, { before, courses, name });
  const compared = drawCompared(document, courses);
  writeFileSync(file, document);
  writeFileSync(join(dir, `${name}.svg`), drawTimes(document));
  if (compared !== null) writeFileSync(join(dir, `${name}-compared.svg`), compared);
}
