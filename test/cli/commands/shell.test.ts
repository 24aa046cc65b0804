import { expect, it, onTestFinished } from 'vitest';
import { openShell } from '../../../src/cli/commands/shell.ts';
import { createStubLab } from '../../../src/lab/lab.ts';
import { ownHalab } from './halab.ts';

it('who logs in while the machines are being made is told to wait', async () => {
  onTestFinished(ownHalab().remove);
  const lab = createStubLab('default');
  const begun = { ...lab, record: { ...lab.record, complete: false } };
  await expect(openShell(begun, 'node1', ['true'])).rejects.toThrow('node1 is not ready yet.');
});
