import { basename, join, resolve } from 'node:path';
import { type Exam, type ExamFile, examFileSchema, listCriteria } from '../model/exam.ts';
import { EXAMS_DIR } from '../model/file-names.ts';
import { type Incident, resolveReferenceSteps } from '../model/incident.ts';
import { createReporter, type Diagnostic } from '../yaml/diagnostic.ts';
import type { YamlFile } from '../yaml/yaml-file.ts';
import { readIncidents } from './incidents.ts';
import { reportExpensiveChecks, reportInvalidWaits, reportUnknown } from './lint/incidents.ts';
import {
  type LoadContext,
  listSeededFiles,
  openSeededFile,
  readWithEachValue,
  readWithSeed,
  type SeededSource,
} from './seeded-file.ts';

/**
 * Loads all exams of a course, with the values and the incidents that a seed selects. Returns an
 * empty list if the course has none.
 * @throws LessonError if an exam or an incident is invalid. The error lists every problem.
 */
export const loadExams = (source: SeededSource, seed: number): Exam[] =>
  readWithSeed(source, seed, (context) => readExams(context, readIncidents(context)));

/** Reads the incidents and exams of a course with each value of their variables. */
export function readAllVariants(source: SeededSource): {
  incidents: Incident[];
  exams: Exam[];
  diagnostics: Diagnostic[];
} {
  const { results, diagnostics } = readWithEachValue(source, (context) => {
    const incidents = readIncidents(context);
    // Which incident an exam gets cannot make it invalid, so that choice needs no further rounds.
    return { incidents, exams: readExams(context, incidents, ([first = '']) => first) };
  });
  return {
    incidents: results.flatMap(({ incidents }) => incidents),
    exams: results.flatMap(({ exams }) => exams),
    diagnostics,
  };
}

/** A larger number would slow down every `halab exam` command. */
const MAX_EXAMS = 20;

function readExams(
  context: LoadContext,
  incidents: readonly Incident[],
  selectIncident = context.selectValue,
): Exam[] {
  const { courseDir, diagnostics } = context;
  // An invalid incident has been reported already, and must not be reported as missing too.
  const areIncidentsValid = diagnostics.length === 0;
  const dir = join(courseDir, EXAMS_DIR);
  const ids = listSeededFiles(dir, diagnostics);
  if (ids.length > MAX_EXAMS) {
    createReporter(dir, diagnostics)(`found ${ids.length} exams; expected at most ${MAX_EXAMS}`);
    return [];
  }
  return ids.flatMap((id) => {
    const yaml = openSeededFile(join(dir, `${id}.yaml`), context.variables, context);
    const file = yaml.read(examFileSchema, context.topology);
    if (file === null) return [];
    lintObjectives(yaml, file, context.lessonIds);
    lintSolutions(yaml, file);
    return {
      ...file,
      id,
      course: basename(resolve(courseDir)),
      incidents: areIncidentsValid ? selectIncidents(yaml, file, incidents, selectIncident) : [],
      solution: resolveReferenceSteps(file.solution),
    };
  });
}

/** Selects a different incident for each entry of the key `incidents`. */
function selectIncidents(
  yaml: YamlFile,
  file: ExamFile,
  incidents: readonly Incident[],
  select: LoadContext['selectValue'],
): Exam['incidents'] {
  const usedIds = new Set<string>();
  return file.incidents.flatMap(({ level, points }, index) => {
    const candidates = incidents.filter((one) => one.level === level && !usedIds.has(one.id));
    const ids = candidates.map(({ id }) => id);
    const selectedId = ids.length === 0 ? null : select(ids, `incident ${index + 1}`);
    const incident = candidates.find(({ id }) => id === selectedId);
    if (incident === undefined) {
      yaml.report(['incidents', index, 'level'], `the course has too few ${level} incidents`);
      return [];
    }
    usedIds.add(incident.id);
    return { incident, points };
  });
}

function lintObjectives(yaml: YamlFile, file: ExamFile, lessonIds: readonly string[]): void {
  for (const [index, lesson] of file.requires.entries())
    if (!lessonIds.includes(lesson)) reportUnknown(yaml, ['requires', index], lesson, lessonIds);
  const usedIds = new Set<string>();
  for (const [index, { lesson, criteria }] of file.objectives.entries()) {
    if (!lessonIds.includes(lesson))
      reportUnknown(yaml, ['objectives', index, 'lesson'], lesson, lessonIds);
    for (const [position, { id, survivesCrash, checks }] of criteria.entries()) {
      const path = ['objectives', index, 'criteria', position];
      if (usedIds.has(id)) yaml.report([...path, 'id'], `the id "${id}" is already in use`);
      usedIds.add(id);
      if (survivesCrash)
        reportExpensiveChecks(
          yaml,
          [...path, 'checks'],
          checks,
          'a criterion without "survivesCrash"',
        );
    }
  }
}

function lintSolutions(yaml: YamlFile, file: ExamFile): void {
  const ids = listCriteria(file).map(({ id }) => id);
  for (const [key, steps] of Object.entries(file.solution))
    reportInvalidWaits(yaml, ['solution', key], steps);
  for (const [index, { loses, steps }] of file.mistakes.entries()) {
    reportInvalidWaits(yaml, ['mistakes', index, 'steps'], steps);
    for (const [position, id] of loses.entries())
      if (!ids.includes(id)) reportUnknown(yaml, ['mistakes', index, 'loses', position], id, ids);
  }
}
