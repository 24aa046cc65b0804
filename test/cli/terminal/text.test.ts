import { expect, it, onTestFinished, vi } from 'vitest';
import { printText } from '../../../src/cli/context.ts';
import { renderError } from '../../../src/cli/terminal/render/error.ts';
import { renderText } from '../../../src/cli/terminal/render/text.ts';
import { createStyle } from '../../../src/cli/terminal/style.ts';
import { usageError } from '../../../src/util/errors.ts';

const style = createStyle({ width: 30 });

it.each([
  ['To start: halab up', 'To start: halab up'],
  ['Note: halab kept the box for future labs.', 'Note: halab kept the box for\nfuture labs.'],
  [
    'halab also kept the lab images. To delete them: npm start -- --lab a image remove --all',
    'halab also kept the lab\nimages. To delete them:\n  npm start -- --lab a image remove --all',
  ],
])('wraps the prose, but not the command, of "%s"', (text, expected) => {
  expect(renderText(text, style)).toBe(expected);
});

it('keeps the command that an error suggests on one line', () => {
  const error = usageError('No.', 'Delete the labs first: halab destroy --all');
  expect(renderError(error, { style })).toContain('first:\n    halab destroy --all');
});

it('prints prose in lines of at most 80 columns', () => {
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  onTestFinished(() => write.mockRestore());
  printText('word '.repeat(40));
  expect(write).toHaveBeenCalledWith(expect.stringMatching(/^(.{1,80}\n){3,}$/));
});
