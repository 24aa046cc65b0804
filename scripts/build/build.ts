// `npm run build` recreates dist/: the command line bundle and the pages of the desk and the classroom.
import { rmSync } from 'node:fs';
import { distDir } from '../../src/util/paths.ts';
import { bundleCli } from './cli.ts';
import { bundlePage } from './page.ts';

rmSync(distDir, { recursive: true, force: true });
// The desk's server mounts its page under a random path, so that page's URLs must be relative.
await bundlePage('web', './');
await bundlePage('classroom', '/');
// main.js comes last, because `npm start` takes its presence as proof of a complete build.
await bundleCli();
