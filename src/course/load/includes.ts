import { join } from 'node:path';
import type { LabVariables } from '../../lab/state/variables.ts';
import { lessonsDir } from '../../util/paths.ts';
import { CHECKS_DIR, FILES_DIR, isIncludedFileName } from '../model/file-names.ts';
import { checkReferenceSchema, namedCheckSchema } from '../model/named-check.ts';
import { expandTemplate } from '../model/template.ts';
import { createReporter } from '../yaml/diagnostic.ts';
import { type ReadText, readText } from '../yaml/read-text.ts';
import { type Includes, type ReadContext, YamlFile } from '../yaml/yaml-file.ts';
import { getField } from './lint/rules.ts';

// A course's YAML files can refer to its files/ and checks/ directories. The loader replaces each
// reference with the content, so a loaded script is complete, and image hashes cover the files.

export interface IncludeContext extends ReadContext {
  readonly courseDir: string;
  /** The lab's variables. An included file does not see the variables of the file that uses it. */
  readonly variables: LabVariables;
}

type Report = (message: string) => void;

/** Matches `{{run FILE}}` and `{{install FILE}}`. The groups are the action and the reference. */
export const fileReference = /\{\{(run|install) ([^\s{}]+)\}\}/g;

/** Limits the work for a course whose scripts use each other without end. */
const MAX_FILES_PER_SCRIPT = 30;

/** Limits the text that one YAML file includes. Each use of a file counts. */
const MAX_INCLUDED_CHARS = 2 * 1024 * 1024;

/** Opens a YAML file of a course, and resolves its references to files and named checks. */
export const openCourseYaml = (
  path: string,
  variables: ConstructorParameters<typeof YamlFile>[1],
  context: IncludeContext,
): YamlFile =>
  new YamlFile(path, variables, {
    ...context,
    includes: createIncludes({ ...context, read: limitReading(context.read) }),
  });

function limitReading(read = readText): ReadText {
  let chars = 0;
  return (path, report) => {
    if (chars > MAX_INCLUDED_CHARS) {
      report('the included files are too large in total');
      return null;
    }
    const text = read(path, report);
    chars += text?.length ?? 0;
    return text;
  };
}

function createIncludes(context: IncludeContext): Includes {
  // An invalid check adds nothing to the size of the file, so no other limit bounds its uses.
  const invalidNames = new Set<unknown>();
  return {
    includeFiles: (script, report) => includeFiles(script, context, report),
    resolveCheck(reference, report) {
      const name = getField(reference, 'use');
      const check = invalidNames.has(name) ? null : resolveCheck(reference, context, report);
      if (check === null) invalidNames.add(name);
      return check;
    },
  };
}

/** Parses NAME, or COURSE/NAME for a file or named check of a built-in course. */
export function parseReference(reference: string): { course: string | undefined; name: string } {
  const [, course, name = ''] = /^(?:([a-z][a-z0-9-]*)\/)?(.*)$/s.exec(reference) ?? [];
  return { course, name };
}

/** Reads a file from a subdirectory of a course. Reports the reason and returns null if that fails. */
function readIncluded(subdir: string, reference: string, context: IncludeContext, report: Report) {
  const { course, name } = parseReference(reference);
  if (!isIncludedFileName(name)) {
    report(`found "${reference}"; expected the name of a file in ${subdir}/, or COURSE/NAME`);
    return null;
  }
  const courseDir = course === undefined ? context.courseDir : join(lessonsDir, course);
  const path = join(courseDir, subdir, name);
  const { read = readText } = context;
  const text = read(path, (message) => report(`${join(subdir, name)}: ${message}`));
  return text === null ? null : { path, text, context: { ...context, courseDir } };
}

/** Replaces each `{{run FILE}}` and `{{install FILE}}` with a call of a shell function. */
function includeFiles(script: string, context: IncludeContext, report: Report) {
  const names = new Map<string, string>();
  const definitions: string[] = [];
  const replaceReferences = (text: string, owner: IncludeContext): string =>
    text.replace(fileReference, (_, action: string, reference: string) => {
      const key = `${action} ${owner.courseDir} ${reference}`;
      const known = names.get(key);
      if (known !== undefined) return known;
      let name = `${action}_${reference.replace(/\W/g, '_')}`;
      if (names.size >= MAX_FILES_PER_SCRIPT) {
        report(`the script uses more than ${MAX_FILES_PER_SCRIPT} files`);
        return name;
      }
      while ([...names.values()].includes(name)) name += '_';
      names.set(key, name);
      const file = readIncluded(FILES_DIR, reference, owner, report);
      if (file === null) return name;
      const source = action === 'run' ? replaceReferences(file.text, file.context) : file.text;
      const content = expandFile(file.path, source, context).replace(/\r?\n$/, '');
      definitions.push((action === 'run' ? defineRunner : defineInstaller)(name, content));
      return name;
    });
  const body = replaceReferences(script, context);
  return { definitions: definitions.join(''), body };
}

/** The subshell keeps `exit` and variables local to the file. */
const defineRunner = (name: string, content: string): string =>
  `${name}() (\n${content.replace(/^#!.*\n/, '')}\n)\n`;

function defineInstaller(name: string, content: string): string {
  const mode = content.startsWith('#!') ? 755 : 644;
  let end = 'END_OF_FILE';
  while (content.includes(end)) end += end;
  return `${name}() {\ninstall -D -m ${mode} /dev/stdin "$1" <<'${end}'\n${content}\n${end}\n}\n`;
}

function expandFile(
  path: string,
  text: string,
  { variables, diagnostics }: IncludeContext,
): string {
  const report = createReporter(path, diagnostics);
  const expandLine = (line: string, index: number): string =>
    expandTemplate(line, variables, [], (message, offset) =>
      report(message, index + 1, offset + 1),
    );
  return text.split(/\r?\n/).map(expandLine).join('\n');
}

/** Returns the check that `{ use: NAME, with: … }` stands for, or null after reporting a problem. */
function resolveCheck(reference: unknown, context: IncludeContext, report: Report): object | null {
  const parsed = checkReferenceSchema.safeParse(reference);
  if (!parsed.success) {
    report('expected "use: NAME", and optionally "with: { PARAMETER: VALUE }" and "machines: N"');
    return null;
  }
  const { use, with: values = {}, ...conditions } = parsed.data;
  const file = readIncluded(CHECKS_DIR, `${use}.yaml`, context, report);
  if (file === null) return null;
  // Each use of a parameter needs a brace, which YAML can also write as an escape sequence.
  const maxValueChars = MAX_INCLUDED_CHARS / file.text.split(/[{\\]/).length;
  const getVariables = (data: unknown): LabVariables => {
    const defaults: Record<string, unknown> = { ...Object(getField(data, 'parameters')) };
    for (const name of Object.keys(values))
      if (!Object.hasOwn(defaults, name))
        report(
          `the check "${use}" has no parameter "${name}"; it has ${Object.keys(defaults).join(', ') || 'none'}`,
        );
    const parameters = Object.entries({ ...defaults, ...values }).map(([name, value]) => {
      if (value === null) report(`the check "${use}" requires the parameter "${name}"`);
      // YamlFile reports the problems of a default value, with its position.
      const text = typeof value === 'object' ? name : String(value);
      if (text.length <= maxValueChars)
        return [name, expandTemplate(text, context.variables, [], () => undefined)];
      report(`the parameter "${name}" of the check "${use}" is too large`);
      return [name, name];
    });
    return { ...context.variables, ...Object.fromEntries(parameters) };
  };
  const includes: Includes = {
    ...createIncludes(file.context),
    resolveCheck(_, reportNested) {
      reportNested('a named check cannot use another named check');
      return null;
    },
  };
  const yaml = new YamlFile(file.path, getVariables, {
    ...context,
    read: () => file.text,
    includes,
  });
  if (yaml.read(namedCheckSchema) === null) return null;
  return { ...Object(getField(yaml.data, 'check')), ...conditions };
}
