import {
  type Document,
  isAlias,
  isCollection,
  isMap,
  isNode,
  isPair,
  isScalar,
  LineCounter,
  parseDocument,
  type YAMLMap,
} from 'yaml';
import type * as z from 'zod';
import type { Topology } from '../../lab/state/topology.ts';
import type { LabVariables } from '../../lab/state/variables.ts';
import { LESSON_FORMAT } from '../model/lesson.ts';
import { ACTIVE_NODE, expandTemplate, HALAB_PLACEHOLDER } from '../model/template.ts';
import { createReporter, type Diagnostic, type ReportProblem } from './diagnostic.ts';
import { findUnknownMachines } from './machine-names.ts';
import { type ReadText, readText } from './read-text.ts';
import { describeIssues } from './zod-errors.ts';

type Path = readonly PropertyKey[];

/** Ten times the size of the longest lesson. In a larger file, locating each error is too slow. */
const MAX_NODES = 5000;
/** The yaml library searches the whole file to resolve each alias. */
const MAX_ALIASES = 100;
/** More than twice the nesting that a lesson needs. */
const MAX_DEPTH = 40;
/** Aliases and variables can multiply the text of a file. This is twice the largest file size. */
const MAX_EXPANDED_CHARS = 512 * 1024;
/** What a node counts towards MAX_EXPANDED_CHARS, so that repeated short values count too. */
const CHARS_PER_NODE = 20;

/** A parsed YAML document and the offsets of its lines. */
interface ParsedYaml {
  readonly document: Document.Parsed;
  readonly lines: LineCounter;
}

/** Parses YAML source. The library is recursive, so very deep nesting throws a RangeError. */
export type ParseYaml = (source: string) => ParsedYaml;

const parseYaml: ParseYaml = (source) => {
  const lines = new LineCounter();
  const document = parseDocument(source, {
    lineCounter: lines,
    prettyErrors: false,
    logLevel: 'error',
    // The library's duplicate check is quadratic, and takes seconds for thousands of keys.
    uniqueKeys: false,
  });
  return { document, lines };
};

/**
 * Returns a YAML parser that caches its results by source text. `halab lesson lint` loads the same
 * files once for each lab size, and would otherwise spend most of its time parsing them again.
 */
export function createCachingParser(): ParseYaml {
  const cache = new Map<string, ParsedYaml>();
  return (source) => {
    const parsed = cache.get(source) ?? parseYaml(source);
    cache.set(source, parsed);
    return parsed;
  };
}

/**
 * Lists the special placeholders that an author may use at a given path in lesson.yaml.
 * `{{active}}` is allowed in a drill's fault. `{{halab}}` is allowed in hints and takeaways, but
 * not in scripts. The reason is that `{{halab}}` expands to text that contains the lab's name.
 * halab stores a hash of the scripts with each saved VM state, and that hash must not depend on the
 * name.
 */
function getAllowedPlaceholders([section, child, key]: Path): string[] {
  if (section === 'drills' && key === 'fault') return [ACTIVE_NODE];
  const isDisplayedText =
    section === 'takeaways' ||
    (section === 'tasks' && key === 'hints') ||
    (section === 'challenge' && child === 'hints');
  return isDisplayedText ? [HALAB_PLACEHOLDER] : [];
}

/** Resolves references to the other files of a course. Both functions report their problems. */
export interface Includes {
  /** Returns the shell functions that hold a script's files, and the script that calls them. */
  includeFiles(
    script: string,
    report: (message: string) => void,
  ): { definitions: string; body: string };
  /** Returns the check that `{ use: NAME }` stands for, or null if there is no valid one. */
  resolveCheck(reference: unknown, report: (message: string) => void): object | null;
}

/** How the files of a course are read. By default, they come from the disk and include nothing. */
export interface ReadContext {
  /** Receives the problems that are found. */
  readonly diagnostics: Diagnostic[];
  readonly read?: ReadText;
  readonly parse?: ParseYaml | undefined;
  readonly includes?: Includes;
}

/** A YAML file of a course. Reports problems with their line and column. */
export class YamlFile {
  /**
   * The content with variables expanded. Undefined if the file is invalid YAML or has a newer
   * format.
   */
  readonly data: unknown;
  readonly path: string;
  /** The source text, or "" if the file cannot be read. */
  readonly source: string;
  readonly #report: ReportProblem;
  readonly #includes: Includes | undefined;
  #hasUnresolvedCheck = false;
  #lines = new LineCounter();
  #hasReported = false;
  #expandedChars = 0;
  #document: Document.Parsed | null = null;

  /**
   * Reads and parses the file, and reports YAML errors and unknown variables.
   * @param variables For a file that declares variables, a function of its unexpanded content.
   */
  constructor(
    path: string,
    variables: LabVariables | ((data: unknown) => LabVariables),
    { diagnostics, read = readText, parse = parseYaml, includes }: ReadContext,
  ) {
    this.#includes = includes;
    this.path = path;
    const report = createReporter(path, diagnostics);
    this.#report = (...args) => {
      this.#hasReported = true;
      report(...args);
    };
    const source = read(path, this.#report);
    this.source = source ?? '';
    if (source === null) return;
    const document = this.#parse(source, parse);
    if (document === null) return;
    this.#document = document;
    const data = this.#toPlainData(document);
    const format = (data as { format?: unknown } | null)?.format;
    if (typeof format === 'number' && format > LESSON_FORMAT) {
      this.report(
        ['format'],
        `the file has format version ${format}, but this halab version can only read version ${LESSON_FORMAT}. Upgrade halab`,
      );
      return;
    }
    const allVariables = typeof variables === 'function' ? variables(data) : variables;
    const expanded = this.#expandVariables(data, allVariables, []);
    // The schema would only report the same references again.
    if (this.#hasUnresolvedCheck) return;
    if (this.#expandedChars <= MAX_EXPANDED_CHARS) this.data = expanded;
    else this.report([], 'the file is too large once its aliases and variables are expanded');
  }

  /**
   * Parses the YAML text. If the text is invalid YAML or exceeds a limit on size or nesting,
   * reports the problem and returns null.
   */
  #parse(source: string, parse: ParseYaml): Document.Parsed | null {
    try {
      const { document, lines } = parse(source);
      this.#lines = lines;
      for (const { message, pos } of [...document.errors, ...document.warnings]) {
        this.#reportAt(pos[0], `invalid YAML: ${message}`);
      }
      return this.#validateStructure(document) && document.errors.length === 0 ? document : null;
    } catch (error) {
      if (!(error instanceof RangeError)) throw error;
      this.report([], 'invalid YAML: nested too deeply');
      return null;
    }
  }

  /**
   * Reports duplicate keys and any violation of the limits on size, nesting depth and aliases.
   * Returns false if a limit is exceeded or an alias is circular.
   */
  #validateStructure(document: Document.Parsed): boolean {
    const counts = { nodes: 0, aliases: 0 };
    const visit = (
      node: unknown,
      ancestors: readonly { anchor?: string | undefined }[],
    ): boolean => {
      if (!isNode(node)) return true;
      const refuse = (message: string, offset = node.range?.[0] ?? 0): boolean => {
        this.#reportAt(offset, message);
        return false;
      };
      counts.nodes += 1;
      if (counts.nodes > MAX_NODES)
        return refuse(`the file exceeds the limit of ${MAX_NODES} YAML nodes`, 0);
      if (ancestors.length > MAX_DEPTH) return refuse('invalid YAML: nested too deeply');
      if (isAlias(node)) {
        counts.aliases += 1;
        if (counts.aliases > MAX_ALIASES)
          return refuse(`the file exceeds the limit of ${MAX_ALIASES} YAML aliases`);
        // Resolving an alias walks the whole file, so do it only if an ancestor has that anchor.
        const target = ancestors.some(({ anchor }) => anchor === node.source)
          ? node.resolve(document)
          : undefined;
        return target === undefined || !ancestors.some((ancestor) => ancestor === target)
          ? true
          : refuse('invalid YAML: circular alias (the alias is inside the node that it refers to)');
      }
      if (!isCollection(node)) return true;
      if (isMap(node)) this.#reportDuplicateKeys(node);
      const path = [...ancestors, node];
      return node.items.every((item) =>
        isPair(item) ? visit(item.key, path) && visit(item.value, path) : visit(item, path),
      );
    };
    return visit(document.contents, []);
  }

  #reportDuplicateKeys({ items }: YAMLMap): void {
    const seen = new Set<unknown>();
    for (const { key } of items) {
      if (!isScalar(key)) continue;
      if (seen.has(key.value))
        this.#reportAt(key.range?.[0] ?? 0, 'invalid YAML: Map keys must be unique');
      seen.add(key.value);
    }
  }

  /**
   * Reports a problem in this YAML file at the line and column of the value at `path`, such as
   * `['tasks', 0, 'id']`. If `isKey` is set, the position is that of the key instead.
   */
  report(path: Path, message: string, isKey = false): void {
    this.#reportAt(this.#getStartOffset(path, isKey), message);
  }

  /**
   * Validates the file's content against a zod schema and returns the parsed data. If the content
   * is invalid, reports each violation and returns null.
   * @param topology The course's topology, for a file that can contain machine names.
   */
  read<Schema extends z.ZodType>(schema: Schema, topology?: Topology): z.infer<Schema> | null {
    if (this.data === undefined) return null;
    const result = schema.safeParse(this.data);
    const issues = [
      ...(result.error?.issues ?? []),
      ...(topology === undefined ? [] : findUnknownMachines(schema, this.data, topology)),
    ];
    if (result.success && issues.length === 0) return result.data;
    const errors = describeIssues(issues, schema, this.data);
    // Always report at least one problem, or an invalid file would appear to be valid.
    const [first] = issues;
    if (errors.length === 0 && !this.#hasReported && first !== undefined)
      this.report(first.path, first.message);
    for (const { path, isKey, message } of errors) {
      // YAML parses an unquoted {{vip}} as a nested mapping.
      const isUnquotedVariable =
        !isKey && this.source.startsWith('{{', this.#getStartOffset(path, false));
      this.report(
        path,
        isUnquotedVariable ? `${message}. Put the {{variable}} in quotes` : message,
        isKey,
      );
    }
    return null;
  }

  #toPlainData(document: Document.Parsed): unknown {
    try {
      return document.toJS();
    } catch (error) {
      // For example, aliases that expand exponentially.
      this.report([], `invalid YAML: ${(error as Error).message}`);
      return undefined;
    }
  }

  #expandVariables(value: unknown, variables: LabVariables, path: Path): unknown {
    this.#expandedChars += CHARS_PER_NODE;
    if (this.#expandedChars > MAX_EXPANDED_CHARS) return undefined;
    const report = (message: string): void => this.report(path, message);
    if (typeof value === 'string') {
      const { definitions = '', body = value } = this.#includes?.includeFiles(value, report) ?? {};
      const text = expandTemplate(
        body,
        variables,
        getAllowedPlaceholders(path),
        (message, _offset, excerpt) => {
          const start = this.#getStartOffset(path, false);
          const excerptOffset = this.source.indexOf(excerpt, start);
          const end = this.#getEndOffset(path);
          this.#reportAt(
            excerptOffset >= 0 && excerptOffset < end ? excerptOffset : start,
            message,
          );
        },
      );
      this.#expandedChars += definitions.length + Math.max(text.length, value.length);
      return definitions + text;
    }
    if (Array.isArray(value)) {
      return value.map((entry, index) => this.#expandVariables(entry, variables, [...path, index]));
    }
    if (typeof value !== 'object' || value === null) return value;
    const mapping = Object.fromEntries(
      Object.entries(value).map(([key, entry]) => [
        key,
        this.#expandVariables(entry, variables, [...path, key]),
      ]),
    );
    if (this.#includes === undefined || !('use' in mapping) || path.at(-1) === 'with')
      return mapping;
    const check = this.#includes.resolveCheck(mapping, report);
    this.#hasUnresolvedCheck ||= check === null;
    this.#expandedChars += JSON.stringify(check).length;
    return check;
  }

  #reportAt(offset: number, message: string): void {
    const { line, col } = this.#lines.linePos(offset);
    this.#report(message, Math.max(1, line), Math.max(1, col));
  }

  #getNode(path: Path): unknown {
    return path.length === 0 ? this.#document?.contents : this.#document?.getIn(path, true);
  }

  /**
   * Returns the character offset in the YAML source of the value at `path`, or of its key if
   * `isKey` is set. If the value is missing, returns the offset of its nearest existing parent.
   */
  #getStartOffset(path: Path, isKey: boolean): number {
    for (let length = path.length; length >= 0; length -= 1) {
      const start = path.slice(0, length);
      const parent = this.#getNode(start.slice(0, -1));
      if (isKey && length > 0 && isMap(parent)) {
        const pair = parent.items.find(({ key }) => isScalar(key) && key.value === start.at(-1));
        if (isNode(pair?.key) && pair.key.range) return pair.key.range[0];
      }
      const node = this.#getNode(start);
      if (isNode(node) && node.range) return node.range[0];
    }
    return 0;
  }

  #getEndOffset(path: Path): number {
    const node = this.#getNode(path);
    return isNode(node) && node.range ? node.range[1] : this.source.length;
  }
}
