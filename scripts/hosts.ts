// `npm run hosts`: makes docs/hosts.md from docs/hosts.yaml, the list of what was seen where. With
// --check it writes nothing and fails when the document is not what the list says.
// `--list FILE --document FILE` take others than those.

import { readFileSync, writeFileSync } from 'node:fs';
import { fileURLToPath } from 'node:url';
import { parseArgs } from 'node:util';
import { documentOf } from './hosts-document.ts';

const docs = (name) => fileURLToPath(new URL(`../docs/${name}`, import.meta.url));
const { values: options } = parseArgs({
  options: {
    check: { type: 'boolean', default: false },
    list: { type: 'string', default: docs('hosts.yaml') },
    document: { type: 'string', default: docs('hosts.md') },
  },
});

let document = '';
try {
  document = documentOf(readFileSync(options.list, 'utf8'));
} catch (error) {
  console.error(`${options.list} does not hold what it should:\n${error.message}`);
  process.exit(1);
}
if (!options.check) writeFileSync(options.document, document);
else if (readFileSync(options.document, 'utf8') !== document) {
  console.error(
    `${options.document} is not what ${options.list} says. Make it anew: npm run hosts`,
  );
  process.exit(1);
}
