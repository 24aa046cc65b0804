import { expect, it, onTestFinished, vi } from 'vitest';
import { printPaged } from '../../../src/cli/terminal/prompt.ts';

vi.mock('inquirer', () => ({
  default: {
    createPromptModule: () => async () => {
      process.stdout.write('PAUSE\n');
      return { answer: '' };
    },
  },
}));

it('pauses before a heading that would end a page', async () => {
  const { rows } = process.stdout;
  const write = vi.spyOn(process.stdout, 'write').mockReturnValue(true);
  onTestFinished(() => {
    process.stdout.rows = rows;
    write.mockRestore();
  });
  process.stdout.rows = 7;
  await printPaged('one\ntwo');
  await printPaged('Heading\n\nthree');
  expect(write.mock.calls.join('')).toBe('\none\ntwo\n\nPAUSE\nHeading\n\nthree\n');
});
