import { existsSync } from 'node:fs';
import { join } from 'node:path';
import type { Argument, CommandUnknownOpts as Command, Option } from '@commander-js/extra-typings';
import { loadLabCourse } from '../app/course/course-cache.ts';
import { getCourseDir, listCourses } from '../course/model/courses.ts';
import { EXAMS_DIR } from '../course/model/file-names.ts';
import {
  createEmptyProgress,
  getCurrentLesson,
  type Progress,
} from '../course/progress/progress.ts';
import type { LabState } from '../lab/state/lab.ts';
import {
  defaultCourse,
  getLabDir,
  isLabName,
  labExists,
  labFiles,
  listLabNames,
} from '../lab/state/layout.ts';
import {
  defaultLayout,
  getMachines,
  type LabLayout,
  listMachineCounts,
} from '../lab/state/topology.ts';
import { getLabVariables } from '../lab/state/variables.ts';
import { DEFAULT_LAB_NAME } from '../util/halab-command.ts';
import { decodeUtf8, readRegularFile } from '../util/read-file.ts';
import { findSubcommand } from './find-subcommand.ts';
import { helpTopics } from './help-topics.ts';
import { buildProgram } from './program.ts';

// The shell runs this module on every Tab press, so it loads as little as possible. State files are
// read without validation: validating them takes longer than everything else together, and
// completion must neither move a corrupt file aside nor report it.

/** A completion candidate, with the description that the shell displays beside it. */
export interface Candidate {
  readonly value: string;
  readonly description: string;
}

/** The parsed part of a command line that precedes the word under the cursor. */
interface ParsedLine {
  readonly command: Command;
  /** Positional arguments of the command. */
  readonly args: readonly string[];
  /** Option values, keyed by option name. */
  readonly options: Readonly<Record<string, string>>;
  /** The option whose value is being completed, or null. */
  readonly pendingOption: Option | null;
  /** True after `--`, which ends option parsing. */
  readonly isAfterDoubleDash: boolean;
}

/**
 * Lists the completion candidates for one argument. `prefix` is the part of the word before the
 * cursor.
 */
type Completer = (
  line: ParsedLine,
  prefix: string,
) => readonly Candidate[] | Promise<readonly Candidate[]>;

/**
 * Returns a single shell completion candidate whose value is empty. The empty value tells the shell
 * to use its own file name completion.
 */
const completeFiles: Completer = () => [{ value: '', description: 'file' }];

/**
 * Completers, keyed by the name of an argument or option. A name that is missing here takes a
 * free-form value, or its candidates are too slow to load.
 */
export const completers: Readonly<Record<string, Completer>> = {
  lab: () =>
    listLabNames()
      .filter(isLabName)
      .map((value) => ({ value, description: 'lab' })),
  // A course that has not been added is given as a path.
  course: (line, prefix) =>
    /[./]/.test(prefix)
      ? completeFiles(line, prefix)
      : listCourses().map((value) => ({ value, description: 'course' })),
  name: (line) => (line.command.parent?.name() === 'incident' ? completeTickets(line) : []),
  exam: completeExams,
  lesson: completeLessons,
  lessons: completeLessons,
  at: completeLessons,
  task: (line) => completeTasksOrDrills(line, 'tasks'),
  drill: (line) => completeTasksOrDrills(line, 'drills'),
  machine: (line) =>
    readMachines(line).map(({ name, role }) => ({ value: name, description: role })),
  machines: async (line) => {
    const { readCourseTopology } = await import('../course/load/course-topology.ts');
    const topology = readCourseTopology(getCourseDir(line.options.course ?? defaultCourse));
    return listMachineCounts(topology)
      .toReversed()
      .map((count) => ({ value: String(count), description: '' }));
  },
  link: (line) => {
    const names = readMachines(line).flatMap(({ links }) =>
      links.flatMap(({ device, network }) => [device, network]),
    );
    return [...new Set(names)].map((value) => ({ value, description: '' }));
  },
  kind: async () => {
    const { getFaultKind, faultNames } = await import('../trial/faults/kinds/index.ts');
    return faultNames.map((value) => ({ value, description: getFaultKind(value).description }));
  },
  checkpoint: (line) => {
    const { checkpoints } = readJsonFile(labFiles.checkpoints(locateLab(line))) as {
      checkpoints: { name: string; createdAt: string }[];
    };
    return checkpoints.map(({ name, createdAt }) => ({ value: name, description: createdAt }));
  },
  topic: ({ command, args }) => {
    const parentCommand =
      command.parent === null ? undefined : findSubcommand(command.parent, args);
    const subcommands = parentCommand === undefined ? [] : listSubcommands(parentCommand);
    if (args.length > 0) return subcommands;
    const topicCandidates = helpTopics.map((value) => ({
      value: String(value),
      description: 'help topic',
    }));
    return [
      ...topicCandidates,
      ...subcommands.filter(({ value }) => !topicCandidates.some((topic) => topic.value === value)),
    ];
  },
  file: completeFiles,
  directory: completeFiles,
  output: completeFiles,
  html: completeFiles,
  box: completeFiles,
  source: completeFiles,
  cert: completeFiles,
  key: completeFiles,
  seatDir: completeFiles,
  kubernetes: completeFiles,
};

const readJsonFile = (file: string): unknown => JSON.parse(decodeUtf8(readRegularFile(file)));

const getSelectedLabName = ({ options }: ParsedLine): string => options.lab ?? DEFAULT_LAB_NAME;
const locateLab = (line: ParsedLine): { dir: string } => ({
  dir: getLabDir(getSelectedLabName(line)),
});

const readMachines = (line: ParsedLine) =>
  getMachines(readJsonFile(labFiles.state(locateLab(line))) as LabLayout);

async function loadSelectedCourse(line: ParsedLine): ReturnType<typeof loadLabCourse> {
  const state: LabLayout & { readonly course?: string } = labExists(getSelectedLabName(line))
    ? (readJsonFile(labFiles.state(locateLab(line))) as LabLayout)
    : defaultLayout;
  const labCourse = state.course ?? defaultCourse;
  const takesCourse = line.command.registeredArguments[0]?.name() === 'course';
  const course = (takesCourse ? line.args[0] : line.options.course) ?? labCourse;
  if (course !== labCourse) {
    const { createCourseStubLab } = await import('../course/load/course-topology.ts');
    return loadLabCourse(createCourseStubLab(getSelectedLabName(line), course));
  }
  return loadLabCourse({
    machines: getMachines(state),
    variables: getLabVariables(state),
    state: {
      ...state,
      name: getSelectedLabName(line),
      course,
    },
  });
}

async function completeLessons(line: ParsedLine): Promise<Candidate[]> {
  const { lessons } = await loadSelectedCourse(line);
  return lessons.map(({ id, title }) => ({ value: id, description: title }));
}

async function completeExams({ options }: ParsedLine): Promise<Candidate[]> {
  const { listSeededFiles } = await import('../course/load/seeded-file.ts');
  const names = (options.course === undefined ? listCourses() : [options.course]).flatMap(
    (course) => listSeededFiles(join(getCourseDir(course), EXAMS_DIR), []),
  );
  return [...new Set(names)].map((value) => ({ value, description: 'exam' }));
}

/** Lists the names of the tickets, and never those of the incidents, which reveal their causes. */
async function completeTickets({ options }: ParsedLine): Promise<Candidate[]> {
  const { isMap, parseDocument } = await import('yaml');
  const names = (options.course === undefined ? listCourses() : [options.course])
    .map((course) => join(getCourseDir(course), 'incidents', 'tickets.yaml'))
    .filter((file) => existsSync(file))
    .flatMap((file) => {
      const tickets = parseDocument(decodeUtf8(readRegularFile(file))).get('tickets');
      return isMap(tickets) ? tickets.items.map(({ key }) => String(key)) : [];
    });
  return [...new Set(names)].map((value) => ({ value, description: 'ticket' }));
}

/**
 * Lists the tasks or drills of a lesson as shell completion candidates. Uses the lesson that
 * `--lesson` names, or else the current lesson.
 */
async function completeTasksOrDrills(
  line: ParsedLine,
  parts: 'tasks' | 'drills',
): Promise<Candidate[]> {
  const course = await loadSelectedCourse(line);
  const { lesson: lessonId } = line.options;
  const selectedId = lessonId ?? readChallengedLesson(line);
  const lesson =
    selectedId === undefined
      ? getCurrentLesson(course, readSelectedProgress(line))
      : course.lessons.find(({ id }) => id === selectedId);
  return (lesson?.[parts] ?? []).map(({ id, title }) => ({ value: id, description: title }));
}

function readChallengedLesson(line: ParsedLine): string | undefined {
  if (!labExists(getSelectedLabName(line))) return undefined;
  return (readJsonFile(labFiles.state(locateLab(line))) as Partial<LabState>).savedWork?.[0]
    ?.lesson;
}

function readSelectedProgress(line: ParsedLine): Progress {
  const file = labFiles.progress(locateLab(line));
  return existsSync(file) ? (readJsonFile(file) as Progress) : createEmptyProgress();
}

/**
 * Splits the words before the cursor into a halab subcommand, its arguments and its options.
 * Returns null if the words name an unknown subcommand.
 */
function parseLine(program: Command, argv: readonly string[]): ParsedLine | null {
  let command = program;
  const args: string[] = [];
  const options: Record<string, string> = {};
  let pendingOption: Option | null = null;
  let isAfterDoubleDash = false;
  for (const word of argv) {
    if (pendingOption !== null) {
      options[pendingOption.attributeName()] = word;
      pendingOption = null;
    } else if (!isAfterDoubleDash && word === '--') isAfterDoubleDash = true;
    else if (!isAfterDoubleDash && word.startsWith('-')) {
      const [name = '', value] = word.split(/=(.*)/s);
      const option = listOptions(command).find(
        (entry) => entry.long === name || entry.short === name,
      );
      if (option?.required !== true) continue;
      if (value === undefined) pendingOption = option;
      else options[option.attributeName()] = value;
    } else if (command.commands.length > 0) {
      const next = command.commands.find((entry) => entry.name() === word);
      if (next === undefined) return null;
      command = next;
    } else args.push(word);
  }
  return { command, args, options, pendingOption, isAfterDoubleDash };
}

/** Returns the visible options of a command, including those inherited from its parents. */
function listOptions(command: Command): Option[] {
  const help = command.createHelp();
  return [...help.visibleOptions(command), ...help.visibleGlobalOptions(command)];
}

const listSubcommands = (command: Command): Candidate[] =>
  command
    .createHelp()
    .visibleCommands(command)
    .map((entry) => ({ value: entry.name(), description: entry.description() }));

/**
 * Lists the shell completion candidates that are valid at the cursor: option values, options,
 * subcommands or arguments. `prefix` is the part of the current word that has been typed.
 */
async function listCandidates(line: ParsedLine, prefix: string): Promise<readonly Candidate[]> {
  const { command, args, pendingOption, isAfterDoubleDash } = line;
  if (pendingOption !== null)
    return listValues(pendingOption, pendingOption.attributeName(), line, prefix);
  if (!isAfterDoubleDash && prefix.startsWith('-'))
    return listOptions(command).map((option) => ({
      value: option.long ?? option.short ?? '',
      description: option.description,
    }));
  if (command.commands.length > 0) return listSubcommands(command);
  const declaredArgs = command.registeredArguments;
  const argument =
    declaredArgs[args.length] ?? (declaredArgs.at(-1)?.variadic ? declaredArgs.at(-1) : undefined);
  return argument === undefined ? [] : listValues(argument, argument.name(), line, prefix);
}

async function listValues(
  { argChoices }: Argument | Option,
  name: string,
  line: ParsedLine,
  prefix: string,
): Promise<readonly Candidate[]> {
  if (argChoices !== undefined) return argChoices.map((value) => ({ value, description: '' }));
  return Object.hasOwn(completers, name) ? ((await completers[name]?.(line, prefix)) ?? []) : [];
}

/**
 * Returns the shell completion candidates for a partly typed command line. Each line of the result
 * has the form `VALUE<tab>DESCRIPTION`.
 * @param argv The arguments before the cursor, without the program name. The last element is the
 * part of the current word that precedes the cursor.
 * @returns An empty string if there are no candidates. Errors also produce an empty string, because
 * an error message would garble the user's command line.
 */
export async function complete(argv: readonly string[]): Promise<string> {
  try {
    // Bash splits `--lab=NAME` into three words.
    const precedingArgs = argv.slice(0, -1).filter((word) => word !== '=');
    const program = buildProgram('', async () => undefined);
    const line = parseLine(program, precedingArgs);
    const candidates = line === null ? [] : await listCandidates(line, argv.at(-1) ?? '');
    return candidates
      .filter(({ value }) => !/\p{Cc}/u.test(value))
      .map(({ value, description }) => `${value}\t${description.replaceAll(/\s+/g, ' ')}\n`)
      .join('');
  } catch {
    return '';
  }
}
