import { execFileSync } from 'node:child_process';
import { existsSync } from 'node:fs';
import { afterEach, beforeEach, describe, expect, test, vi } from 'vitest';
import { runLocally } from '../../src/util/local-runner.ts';

/** Selects German through every locale variable. */
beforeEach(() => {
  vi.stubEnv('LANG', 'de_DE.UTF-8');
  vi.stubEnv('LANGUAGE', 'de:en');
  vi.stubEnv('LC_ALL', 'de_DE.UTF-8');
  vi.stubEnv('LC_MESSAGES', 'de_DE.UTF-8');
});
afterEach(() => vi.unstubAllEnvs());

const printLocale = ['sh', '-c', "env | grep -E '^(LC_ALL|LANGUAGE|HALAB_TEST)=' | sort"];

describe.skipIf(process.platform !== 'linux')('the locale of commands', () => {
  test('is English with runLocally, also when variables are added', async () => {
    expect((await runLocally(printLocale)).stdout).toBe('LC_ALL=C.UTF-8');
    const env = { HALAB_TEST: 'added' };
    expect((await runLocally(printLocale, { env })).stdout).toBe(
      'HALAB_TEST=added\nLC_ALL=C.UTF-8',
    );
  });

  test("stays the user's for a command that uses the terminal", async () => {
    const expectGerman = ['sh', '-c', 'test "$LC_ALL $LANGUAGE" = "de_DE.UTF-8 de:en"'];
    expect((await runLocally(expectGerman, { terminal: true })).exitCode).toBe(0);
    expect((await runLocally(expectGerman)).exitCode).toBe(1);
  });
});

/** Why virsh cannot print German on this host, or null if it can. */
const skipReason = ((): string | null => {
  if (!existsSync('/usr/share/locale/de/LC_MESSAGES/libvirt.mo'))
    return "libvirt's German translation is not installed (libvirt-l10n)";
  try {
    execFileSync('virsh', ['--version']);
    const locales = execFileSync('locale', ['-a'], { encoding: 'utf8' });
    return /^de_DE\.utf8$/m.test(locales) ? null : 'there is no locale de_DE.UTF-8';
  } catch {
    return 'there is no virsh';
  }
})();

test.skipIf(skipReason !== null)(
  `virsh prints German for the user and English for halab${skipReason === null ? '' : ` (skipped: ${skipReason})`}`,
  async () => {
    // libvirt's test driver is built into virsh, so no daemon is needed.
    const command = ['virsh', '--connect', 'test:///default', 'list', '--all'];
    const forUser = execFileSync(command[0] ?? '', command.slice(1), { encoding: 'utf8' });
    expect(forUser).toMatch(/test\s+laufend/);
    const forHalab = await runLocally(command);
    expect(forHalab.stdout).toMatch(/test\s+running/);
  },
);
