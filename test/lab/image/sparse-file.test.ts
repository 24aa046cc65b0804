import { readFileSync, symlinkSync } from 'node:fs';
import { join } from 'node:path';
import { expect, it } from 'vitest';
import { createSparseFile } from '../../../src/lab/image/sparse-file.ts';
import { hashContent, useTemporaryHome } from './small-image.ts';

const temporary = useTemporaryHome();

it.each([1, 511, 4096, 4097, 100_000])('writes the same bytes in chunks of %i', (chunkBytes) => {
  const content = Buffer.alloc(8 * 4096 + 7);
  for (const offset of [0, 4095, 3 * 4096, 6 * 4096 - 1]) content[offset] = 1;
  const file = join(temporary.dir, 'file');
  const writer = createSparseFile(file);
  for (let offset = 0; offset < content.length; offset += chunkBytes)
    writer.write(content.subarray(offset, offset + chunkBytes));
  expect(writer.finish()).toBe(hashContent(content));
  writer.close();
  expect(readFileSync(file).equals(content)).toBe(true);
});

it('does not write through a symlink', () => {
  symlinkSync(join(temporary.dir, 'target'), join(temporary.dir, 'link'));
  expect(() => createSparseFile(join(temporary.dir, 'link'))).toThrow('EEXIST');
});
