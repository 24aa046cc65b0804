import { readFileSync } from 'node:fs';
import { join } from 'node:path';
import { parse } from 'yaml';
import { lessonsDir } from '../../src/util/paths.ts';

/** Parses a file below lessons/ without validating it. */
export const readYaml = <T>(...path: string[]): T =>
  parse(readFileSync(join(lessonsDir, ...path), 'utf8'), { maxAliasCount: -1 });
