import {
  chmodSync,
  mkdtempSync,
  readdirSync,
  readFileSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { beforeEach, expect, it, vi } from 'vitest';
import * as z from 'zod/mini';
import { writeFileDurably } from '../../src/util/durable-file.ts';
import { readStateFile, writeStateFile } from '../../src/util/state-file.ts';

const spec = { description: 'a count', format: 1, schema: z.object({ count: z.int() }) };
let dir: string;
let file: string;

beforeEach(() => {
  dir = mkdtempSync(join(tmpdir(), 'halab-state-'));
  file = join(dir, 'state.json');
  for (const count of [1, 2]) writeStateFile(file, spec, { count });
  return () => rmSync(dir, { recursive: true });
});

it('recovers the last save, tells each reader once, and writes nothing', () => {
  writeFileSync(file, '{"co');
  for (const emit of [vi.fn(), vi.fn()]) {
    readStateFile(file, spec, emit);
    expect(readStateFile(file, spec, emit)).toEqual({ count: 2 });
    expect(emit.mock.calls).toMatchObject([[{ code: 'state-recovered' }]]);
  }
  expect(readFileSync(file, 'utf8')).toBe('{"co');
});

it('keeps corrupt content at the next save, and makes all copies private', () => {
  writeFileSync(file, '{"co');
  chmodSync(file, 0o644);
  writeStateFile(file, spec, { count: 3 });
  const paths = readdirSync(dir)
    .sort()
    .map((name) => join(dir, name));
  expect(paths.map((path) => statSync(path).mode & 0o777)).toEqual([0o600, 0o600, 0o600]);
  expect(readFileSync(paths[2] ?? '', 'utf8')).toBe('{"co');
});

it('keeps the last good version when invalid data is saved', () => {
  writeStateFile(file, spec, { count: Number.NaN });
  expect(readStateFile(file, spec, () => {})).toEqual({ count: 2 });
});

it('does not recover a file that was deleted', () => {
  rmSync(file);
  expect(readStateFile(file, spec, () => {})).toBeNull();
});

it('fails without quoting the content if both copies of an essential file are corrupt', () => {
  for (const path of [file, `${file}.backup`]) writeFileSync(path, 'secret');
  expect(() => readStateFile(file, { ...spec, nextIfLost: 'Repair it.' }, () => {})).toThrow(
    expect.objectContaining({ next: 'Repair it.', reason: expect.not.stringContaining('secret') }),
  );
});

it('replaces the target of a symbolic link, and keeps its mode', () => {
  chmodSync(file, 0o640);
  symlinkSync(file, join(dir, 'link'));
  writeFileDurably(join(dir, 'link'), 'new');
  expect([readFileSync(file, 'utf8'), statSync(file).mode & 0o777]).toEqual(['new', 0o640]);
});
