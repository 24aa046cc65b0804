import { existsSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { execaSync } from 'execa';
import {
  listExamScripts,
  listIncidentScripts,
  listScripts,
  type Script,
} from '../../src/course/authoring/list-scripts.ts';
import { createCourseStubLab } from '../../src/course/load/course-topology.ts';
import { readAllVariants } from '../../src/course/load/exams.ts';
import { loadCourse } from '../../src/course/load/load.ts';
import { getCourseDir } from '../../src/course/model/courses.ts';
import { ACTIVE_NODE } from '../../src/course/model/template.ts';
import { LessonError } from '../../src/course/yaml/diagnostic.ts';

/** The ShellCheck rules that do not apply to the lessons, each with the reason. */
const excludedRules = {
  SC1010: '`then` is an argument of `pcs constraint order`.',
  SC1091: 'Sourced files exist only on the VMs.',
  SC2001: 'sed edits each line of a variable, which a parameter expansion cannot do.',
  SC2002:
    'halab pipes a printed command, such as `cat /proc/drbd`, to grep to wait for its output.',
  SC2010: 'The listed names come from the kernel and udev, and contain no line breaks.',
  SC2012: 'Only ls sorts by time, and Pacemaker chooses the listed names.',
  SC2013: 'The loops are meant to read words, such as resource ids.',
  SC2015: 'In `A && B || fail`, the failure of either test is meant to fail the check.',
  SC2016: 'Scripts write other scripts, whose variables must not expand yet.',
  SC2024: "Hints redirect sudo from and to the learner's own files.",
  SC2069: 'Checks use `2>&1 > /dev/null` to show only the error message.',
  SC2086: 'Variables hold names of nodes, devices and resources, which contain no spaces.',
  SC2157: 'A placeholder is a literal here, but can be empty in another topology.',
  SC2164: 'halab runs the steps of a solution or an incident with `set -e`.',
};

/** A script and the YAML file that defines it, relative to the repository. */
export interface LocatedScript extends Pick<Script, 'label' | 'run'> {
  readonly file: string;
}

/**
 * Lists the scripts of a built-in course's own lessons, incidents and exams, in every variant.
 * @throws LessonError if the course is invalid.
 */
export function listCourseScripts(course: string): LocatedScript[] {
  const courseDir = getCourseDir(course);
  const lab = createCourseStubLab('lint', course);
  const { lessons } = loadCourse(courseDir, lab);
  const { incidents, exams, diagnostics } = readAllVariants({
    courseDir,
    topology: lab.state.topology,
    lessonIds: lessons.map(({ id }) => id),
    variables: lab.variables,
  });
  if (diagnostics.length > 0) throw new LessonError(courseDir, diagnostics);
  const locate = (file: string, scripts: readonly Script[] = []) =>
    scripts.map((script) => ({ ...script, file: `lessons/${course}/${file}.yaml` }));
  return [
    ...lessons
      .filter(({ id }) => existsSync(join(courseDir, id)))
      .flatMap((lesson) => locate(`${lesson.id}/lesson`, listScripts(lesson))),
    ...incidents.flatMap((incident) => {
      const [cluster, own] = listIncidentScripts([incident]);
      return [
        ...locate('incidents/clusters', cluster?.scripts),
        ...locate(`incidents/${incident.id}`, own?.scripts),
      ];
    }),
    ...exams.flatMap((exam) => locate(`exams/${exam.id}`, listExamScripts([exam])[0]?.scripts)),
  ];
}

/** Lists the shell programs in a script's quoted here-documents, which ShellCheck reads as data. */
const listEmbeddedScripts = (script: LocatedScript): LocatedScript[] =>
  [...script.run.matchAll(/<< ?'(\w+)'.*\n(#!\/bin\/(?:ba)?sh\b[\s\S]*?\n)\1$/gm)].map(
    ([, , run = '']) => ({ ...script, label: `${script.label}, here-document`, run }),
  );

/** halab sets `record` for an incident's client and `since` for a drill's repair. */
const PREAMBLE = '#!/bin/bash\nexport record since\n';
const getPreamble = (run: string): string => (run.startsWith('#!') ? '' : PREAMBLE);

/** A warning in the output of `shellcheck --format=json1`. */
interface ShellWarning {
  readonly file: string;
  readonly line: number;
  readonly code: number;
  readonly message: string;
}

/**
 * Runs ShellCheck on scripts. A script that occurs several times is checked only at its first place.
 * @returns One text for each warning, with the file, the script's label and the offending line.
 * @throws Error if ShellCheck cannot run.
 */
export function checkScripts(scripts: readonly LocatedScript[]): string[] {
  const all = scripts.flatMap((script) => [script, ...listEmbeddedScripts(script)]);
  const unique = [...new Map(all.toReversed().map((script) => [script.run, script])).values()];
  const warnings = runShellCheck(
    unique.map(({ run }) => getPreamble(run) + run.replaceAll(ACTIVE_NODE, 'node1')),
  );
  return unique.flatMap(({ file, label, run }, index) =>
    warnings
      .filter((warning) => warning.file === String(index))
      .map(({ line, code, message }) => {
        const offset = line - getPreamble(run).split('\n').length;
        const text = run.split('\n')[offset]?.trim() ?? '';
        return `${file}: "${label}", script line ${offset + 1}\n  ${text}\n  SC${code}: ${message}`;
      }),
  );
}

/** Checks all texts in one process. The `file` of a warning is the index of its text. */
function runShellCheck(texts: readonly string[]): ShellWarning[] {
  const cwd = mkdtempSync(join(tmpdir(), 'halab-shellcheck-'));
  try {
    for (const [index, text] of texts.entries()) writeFileSync(join(cwd, String(index)), text);
    const options = ['--norc', '--format=json1', `--exclude=${Object.keys(excludedRules)}`];
    const result = execaSync('shellcheck', [...options, ...Object.keys(texts)], {
      cwd,
      reject: false,
    });
    // Exit code 1 means that there are warnings.
    if (result.failed && result.exitCode !== 1)
      throw new Error(`ShellCheck did not run: ${result.stderr || result.code || result.signal}`);
    return JSON.parse(result.stdout).comments;
  } finally {
    rmSync(cwd, { recursive: true });
  }
}
