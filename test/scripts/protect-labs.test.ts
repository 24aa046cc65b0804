import { expect, it } from 'vitest';
import { assertLabNamed, assertLabNamesFree } from '../../scripts/protect-labs.ts';
import { createLabState, writeLab } from '../../src/lab/state/lab.ts';
import { useTemporaryHome } from '../lab/image/small-image.ts';

useTemporaryHome();

it('rejects the name of an existing lab', () => {
  assertLabNamesFree('free', 'mine');
  writeLab(createLabState('mine'));
  expect(() => assertLabNamesFree('free', 'mine')).toThrow('halab --lab mine destroy');
});

it('overwrites the default lab only if the command line names it', () => {
  assertLabNamed(['--lab', 'default']);
  assertLabNamed(['--lab=default']);
  expect(() => assertLabNamed(['--labs', '2'])).toThrow('--lab NAME');
});
