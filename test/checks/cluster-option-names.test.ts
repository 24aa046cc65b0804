import { expect, it } from 'vitest';
import { toLegacyName } from '../../src/checks/cluster-options.ts';

it('keeps an option name that is also a property of every object', () => {
  expect(toLegacyName('constructor')).toBe('constructor');
});
