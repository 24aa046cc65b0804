import { existsSync, mkdirSync, readFileSync } from 'node:fs';
import { basename, dirname, join } from 'node:path';
import { writeFileDurably } from '../../util/durable-file.ts';
import { usageError } from '../../util/errors.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { scenariosDir } from '../../util/paths.ts';

/**
 * Copies the built-in scenario "keepalived" and its configuration file. An existing
 * keepalived.conf is kept, because it is probably what the user wants to test.
 * @returns The paths of the new files.
 * @throws HalabError (exit 2) if the scenario file exists or its name does not end in ".yaml".
 */
export function createScenario(path: string): string[] {
  const next = `Choose another name: ${halabCommand(null, 'scenario new NAME.yaml')}`;
  if (!/.\.ya?ml$/.test(basename(path)))
    throw usageError('The name of a scenario file must end in ".yaml".', next);
  if (existsSync(path)) throw usageError(`${path} exists already.`, next);
  mkdirSync(dirname(path), { recursive: true });
  const copies = {
    'keepalived.conf': join(dirname(path), 'keepalived.conf'),
    'keepalived.yaml': path,
  };
  const missing = Object.entries(copies).filter(([, target]) => !existsSync(target));
  for (const [name, target] of missing)
    writeFileDurably(target, readFileSync(join(scenariosDir, name)), { mode: 0o644 });
  return missing.map(([, target]) => target).toReversed();
}
