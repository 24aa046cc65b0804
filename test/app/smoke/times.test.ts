import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { softwareScript } from '../../../src/app/smoke/times.ts';

it('what asks a node for its software is valid bash', () => {
  execFileSync('bash', ['-n'], { input: softwareScript });
  // dpkg-query fills in what a shell must leave alone.
  expect(softwareScript).toMatch(/'\$\{Package\}: \$\{Version\}\\n'/);
});
