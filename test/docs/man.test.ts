import { expect, it } from 'vitest';
import { manPage } from '../../scripts/man-page.ts';
import { allDefinitions } from '../../src/cli/commands/define/index.ts';
import { commandTree } from '../../src/cli/commands/program.ts';
import { topics, topicText } from '../../src/cli/commands/topics.ts';
import { packageVersion } from '../../src/util/paths.ts';

it('the manual page says what the commands and the topics say', async () => {
  const program = commandTree(packageVersion(), await allDefinitions(), async () => undefined);
  const page = manPage(program, packageVersion(), topics.map(topicText));
  await expect(page).toMatchFileSnapshot('../../man/halab.1');
});

it('what is to be typed fits a terminal of 80 columns', () => {
  const lines = topics.flatMap((topic) => topicText(topic).split('\n'));
  expect(lines.filter((line) => line.startsWith('    ') && line.length > 80)).toEqual([]);
});
