import { existsSync } from 'node:fs';
import type { Argument, Command, Option } from 'commander';
import { courseOf } from '../../app/session/kept-course.ts';
import { courseNames } from '../../course/courses.ts';
import { currentLesson, emptyProgress, type Progress } from '../../course/progress.ts';
import {
  defaultCourse,
  defaultLayout,
  getLabDir,
  getLabFiles,
  isLabName,
  type LabLayout,
  labExists,
  labNames,
  machinesOf,
  variablesOf,
} from '../../lab/layout.ts';
import { readOrdinaryFile, textIn } from '../../util/read-file.ts';
import { definitionsFor } from './define/index.ts';
import { commandCalled } from './define/kit.ts';
import { commandTree } from './program.ts';
import { topics } from './topics.ts';

// A shell asks at each press of the Tab key, so only what an answer needs is loaded. A lab's records are taken as they
// are: to judge them takes longer than all the rest, and a Tab may neither set a broken one aside nor tell of it.

/** A word that can stand at the cursor, and what it is. */
export interface Answer {
  readonly word: string;
  readonly is: string;
}

/** What a command line holds before the word at the cursor. */
interface Typed {
  readonly command: Command;
  /** Words for the command that belong to no option. */
  readonly args: readonly string[];
  /** Values of options, by the option's name. */
  readonly options: Readonly<Record<string, string>>;
  /** The option whose value is at the cursor. */
  readonly awaiting: Option | null;
  /** Whether "--" was typed, after which there are no options. */
  readonly isOver: boolean;
}

/** `current`: what of the word at the cursor is before it. */
type List = (typed: Typed, current: string) => readonly Answer[] | Promise<readonly Answer[]>;

/** An answer without a word: a file's name belongs there, and the shell knows those itself. */
const files: List = () => [{ word: '', is: 'file' }];

/** What can stand for an argument or as an option's value, by its name. What is not here is the user's own choice, or slow to load. */
export const lists: Readonly<Record<string, List>> = {
  lab: () =>
    labNames()
      .filter(isLabName)
      .map((word) => ({ word, is: 'lab' })),
  // One that lies elsewhere is a path.
  course: (typed, current) =>
    /[./]/.test(current)
      ? files(typed, current)
      : courseNames().map((word) => ({ word, is: 'course' })),
  lesson: lessonsOf,
  lessons: lessonsOf,
  task: (typed) => partsOf(typed, 'tasks'),
  drill: (typed) => partsOf(typed, 'drills'),
  machine: (typed) => {
    const lab = folderOf(typed);
    return machinesOf(recordIn(getLabFiles.record(lab)) as LabLayout).map(({ name, role }) => ({
      word: name,
      is: role,
    }));
  },
  kind: async () => {
    const { faultKind, faultNames } = await import('../../course/faults/kinds/index.ts');
    return faultNames.map((word) => ({ word, is: faultKind(word).does }));
  },
  checkpoint: (typed) => {
    const { checkpoints } = recordIn(getLabFiles.checkpoints(folderOf(typed))) as {
      checkpoints: { name: string; madeAt: string }[];
    };
    return checkpoints.map(({ name, madeAt }) => ({ word: name, is: madeAt }));
  },
  topic: ({ command, args }) => {
    const about = command.parent === null ? undefined : commandCalled(command.parent, args);
    const called = about === undefined ? [] : commandsOf(about);
    if (args.length > 0) return called;
    const texts = topics.map((word) => ({ word: String(word), is: 'how it works' }));
    return [...texts, ...called.filter(({ word }) => !texts.some((text) => text.word === word))];
  },
  file: files,
  folder: files,
  times: files,
  box: files,
  source: files,
};

const recordIn = (file: string): unknown => JSON.parse(textIn(readOrdinaryFile(file)));

const labOf = ({ options }: Typed): string => options.lab ?? 'default';
const folderOf = (typed: Typed): { folder: string } => ({ folder: getLabDir(labOf(typed)) });

async function courseFor(typed: Typed): ReturnType<typeof courseOf> {
  const record: LabLayout & { readonly course?: string } = labExists(labOf(typed))
    ? (recordIn(getLabFiles.record(folderOf(typed))) as LabLayout)
    : defaultLayout;
  return courseOf({
    machines: machinesOf(record),
    variables: variablesOf(record),
    record: { ...record, course: typed.options.course ?? record.course ?? defaultCourse },
  });
}

async function lessonsOf(typed: Typed): Promise<Answer[]> {
  const { lessons } = await courseFor(typed);
  return lessons.map(({ id, title }) => ({ word: id, is: title }));
}

/** Tasks or drills of the lesson that is named, or of the current one. */
async function partsOf(typed: Typed, parts: 'tasks' | 'drills'): Promise<Answer[]> {
  const course = await courseFor(typed);
  const { lesson: named } = typed.options;
  const lesson =
    named === undefined
      ? currentLesson(course, progressOf(typed))
      : course.lessons.find(({ id }) => id === named);
  return (lesson?.[parts] ?? []).map(({ id, title }) => ({ word: id, is: title }));
}

function progressOf(typed: Typed): Progress {
  const file = getLabFiles.progress(folderOf(typed));
  return existsSync(file) ? (recordIn(file) as Progress) : emptyProgress();
}

/** Reads a command line as far as the word at the cursor; null when it names a command that there is none of. */
function typedIn(program: Command, words: readonly string[]): Typed | null {
  let command = program;
  const args: string[] = [];
  const options: Record<string, string> = {};
  let awaiting: Option | null = null;
  let isOver = false;
  for (const word of words) {
    if (awaiting !== null) {
      options[awaiting.attributeName()] = word;
      awaiting = null;
    } else if (!isOver && word === '--') isOver = true;
    else if (!isOver && word.startsWith('-')) {
      const [name = '', value] = word.split(/=(.*)/s);
      const option = optionsOf(command).find((one) => one.long === name || one.short === name);
      if (option?.required !== true) continue;
      if (value === undefined) awaiting = option;
      else options[option.attributeName()] = value;
    } else if (command.commands.length > 0) {
      const next = command.commands.find((one) => one.name() === word);
      if (next === undefined) return null;
      command = next;
    } else args.push(word);
  }
  return { command, args, options, awaiting, isOver };
}

/** The options that a command takes: its own and those of all that it belongs to. */
function optionsOf(command: Command): Option[] {
  const help = command.createHelp();
  return [...help.visibleOptions(command), ...help.visibleGlobalOptions(command)];
}

const commandsOf = (command: Command): Answer[] =>
  command
    .createHelp()
    .visibleCommands(command)
    .map((one) => ({ word: one.name(), is: one.description() }));

/** What can stand at the cursor. */
async function answersTo(typed: Typed, current: string): Promise<readonly Answer[]> {
  const { command, args, awaiting, isOver } = typed;
  if (awaiting !== null) return valuesOf(awaiting, awaiting.attributeName(), typed, current);
  if (!isOver && current.startsWith('-'))
    return optionsOf(command).map((option) => ({
      word: option.long ?? option.short ?? '',
      is: option.description,
    }));
  if (command.commands.length > 0) return commandsOf(command);
  const wanted = command.registeredArguments;
  const argument = wanted[args.length] ?? (wanted.at(-1)?.variadic ? wanted.at(-1) : undefined);
  return argument === undefined ? [] : valuesOf(argument, argument.name(), typed, current);
}

async function valuesOf(
  { argChoices }: Argument | Option,
  name: string,
  typed: Typed,
  current: string,
): Promise<readonly Answer[]> {
  if (argChoices !== undefined) return argChoices.map((word) => ({ word, is: '' }));
  return Object.hasOwn(lists, name) ? ((await lists[name]?.(typed, current)) ?? []) : [];
}

/**
 * What can stand at the cursor of a command line, a line each: the word, a tab, what it is.
 * @param words without the program's own: those before the one at the cursor, then what of that one is before the cursor.
 * @returns "" when there is nothing to say, also where something is broken: a Tab is no place to tell of that.
 */
export async function complete(words: readonly string[]): Promise<string> {
  try {
    // Bash takes "--lab=NAME" for three words.
    const before = words.slice(0, -1).filter((word) => word !== '=');
    const program = commandTree('', await definitionsFor(before), async () => undefined);
    const typed = typedIn(program, before);
    const answers = typed === null ? [] : await answersTo(typed, words.at(-1) ?? '');
    return answers
      .filter(({ word }) => !/\p{Cc}/u.test(word))
      .map(({ word, is }) => `${word}\t${is.replaceAll(/\s+/g, ' ')}\n`)
      .join('');
  } catch {
    return '';
  }
}
