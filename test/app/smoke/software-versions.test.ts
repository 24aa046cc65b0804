import { execFileSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { loadShellScript } from '../../../src/util/shell-script.ts';

const softwareScript = loadShellScript('app/smoke/scripts/software-versions.sh');

it('software-versions.sh is valid bash', () => {
  execFileSync('bash', ['-n'], { input: softwareScript });
  // dpkg-query expands these fields, so the shell must not.
  expect(softwareScript).toMatch(/'\$\{Package\}: \$\{Version\}\\n'/);
});
