import { spawnSync } from 'node:child_process';
import { expect, it } from 'vitest';
import { loadShellScript } from '../../../src/util/shell-script.ts';

it.each([
  [0, { status: 0, stderr: '' }],
  [3, { status: 0, stderr: '' }],
  [4, { status: 1, stderr: 'Job failed.\n' }],
])('ends correctly if %i starts of the network fail', (failureCount, expected) => {
  // Each line of the input makes one call fail.
  const systemctl = 'systemctl() { read -r line || return 0; echo "$line" >&2; return 1; }';
  const script = `${systemctl}\n${loadShellScript('lab/lifecycle/scripts/wait-for-boot.sh')}`;
  const input = 'Job failed.\n'.repeat(failureCount);
  const result = spawnSync('bash', ['--norc', '-c', script], { input, encoding: 'utf8' });
  expect(result).toMatchObject(expected);
});
