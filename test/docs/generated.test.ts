import { expect, it } from 'vitest';
import { renderCommandReference } from '../../scripts/docs/command-reference.ts';
import { renderManPage } from '../../scripts/docs/man-page.ts';
import { helpTopics, readHelpFile } from '../../src/cli/help-topics.ts';
import { buildProgram } from '../../src/cli/program.ts';
import { getPackageVersion } from '../../src/util/paths.ts';

it('keeps the manual page in step with the commands and the help topics', async () => {
  const program = buildProgram(
    getPackageVersion(),

    async () => undefined,
  );
  const page = renderManPage(
    program,
    getPackageVersion(),
    helpTopics.map((topic) => readHelpFile(`${topic}.md`)),
  );
  await expect(page).toMatchFileSnapshot('../../man/halab.1');
});

it('keeps the command reference in step with the commands', async () => {
  const program = buildProgram(getPackageVersion(), async () => {});
  await expect(renderCommandReference(program)).toMatchFileSnapshot(
    '../../docs/reference/commands.md',
  );
});

it('keeps the commands in help topics within 80 columns', () => {
  const lines = helpTopics.flatMap((topic) => readHelpFile(`${topic}.md`).split('\n'));
  expect(lines.filter((line) => line.startsWith('    ') && line.length > 80)).toEqual([]);
});
