import { homedir, userInfo } from 'node:os';
import { join } from 'node:path';
import { afterEach, beforeEach, describe, expect, it, vi } from 'vitest';
import { getHalabHome } from '../../src/util/paths.ts';

const originalEnv = {
  HOME: process.env.HOME,
  HALAB_HOME: process.env.HALAB_HOME,
  XDG_DATA_HOME: process.env.XDG_DATA_HOME,
};
const setEnv = (variables: Record<string, string | undefined>): void => {
  for (const [name, value] of Object.entries(variables)) {
    if (value === undefined) delete process.env[name];
    else process.env[name] = value;
  }
};
beforeEach(() => setEnv({ HALAB_HOME: undefined, XDG_DATA_HOME: undefined }));
afterEach(() => setEnv(originalEnv));

describe.runIf(process.platform === 'linux')('getHalabHome on Linux', () => {
  const defaultHome = join(homedir(), '.local/share/halab');

  it.each([
    ['XDG_DATA_HOME is unset', undefined, defaultHome],
    ['the user has set XDG_DATA_HOME', '/data', '/data/halab'],
    ['a snap has set XDG_DATA_HOME', join(homedir(), 'snap/code/164/.local/share'), defaultHome],
    [
      'XDG_DATA_HOME only starts like the snap directory',
      join(homedir(), 'snapshots'),
      join(homedir(), 'snapshots/halab'),
    ],
    ['XDG_DATA_HOME is relative', 'data', defaultHome],
  ])('chooses the right directory when %s', (_, dataHome, expected) => {
    setEnv({ XDG_DATA_HOME: dataHome });
    expect(getHalabHome()).toBe(expected);
  });

  it.each(['', 'relative', './home'])('ignores the non-absolute HOME "%s"', (home) => {
    setEnv({ HOME: home });
    expect(getHalabHome()).toBe(join(userInfo().homedir, '.local/share/halab'));
  });

  it('resolves a relative HALAB_HOME against the working directory', () => {
    setEnv({ HALAB_HOME: 'labs/../mine', XDG_DATA_HOME: '/data' });
    expect(getHalabHome()).toBe(join(process.cwd(), 'mine'));
  });
});

it('uses Application Support on macOS', () => {
  vi.spyOn(process, 'platform', 'get').mockReturnValue('darwin');
  // XDG_DATA_HOME has no meaning on macOS.
  setEnv({ XDG_DATA_HOME: '/data' });
  expect(getHalabHome()).toBe(join(homedir(), 'Library', 'Application Support', 'halab'));
  vi.restoreAllMocks();
});
