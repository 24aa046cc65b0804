// `npm run build` recreates dist/: the command line bundle and the page of the web UI.
import { rmSync } from 'node:fs';
import { distDir } from '../../src/util/paths.ts';
import { bundleCli } from './cli.ts';
import { bundlePage } from './page.ts';

rmSync(distDir, { recursive: true, force: true });
await bundlePage();
// main.js comes last, because `npm start` takes its presence as proof of a complete build.
await bundleCli();
