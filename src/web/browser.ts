import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** How long the redirect file exists. A browser can start slowly while the VMs load the host. */
const REDIRECT_FILE_LIFETIME_MS = 120_000;

/** The environment in which halab was started. */
interface LaunchEnvironment {
  readonly isTerminal: boolean;
  readonly platform: string;
  readonly env: NodeJS.ProcessEnv;
}

/**
 * Returns the command that opens a file in the user's browser. Returns null if halab does not
 * appear to be running in a terminal on a local graphical desktop.
 */
export function findBrowserOpener({ isTerminal, platform, env }: LaunchEnvironment): string | null {
  if (!isTerminal || env.SSH_CONNECTION || env.SSH_TTY) return null;
  if (platform === 'darwin') return 'open';
  // Without a display, xdg-open would start a text browser.
  return env.DISPLAY || env.WAYLAND_DISPLAY ? 'xdg-open' : null;
}

/**
 * Tries to open the web UI in the user's browser by running the command `opener`. The URL contains
 * a secret token, and other users can read a process's arguments. The browser therefore gets the
 * path of a private HTML file that redirects to the URL.
 *
 * The file is in the home directory, because browsers installed as snaps cannot read hidden
 * directories or /tmp. It is removed after two minutes or when halab exits.
 */
export function openInBrowser(url: string, opener: string): void {
  const file = join(homedir(), `halab-desk-${randomBytes(4).toString('hex')}.html`);
  const page = `<!doctype html><meta http-equiv="refresh" content="0; url=${url}"><a href="${url}">halab desk</a>\n`;
  const remove = (): void => rmSync(file, { force: true });
  try {
    writeFileSync(file, page, { mode: 0o600, flag: 'wx' });
  } catch {
    // The home directory is not writable. The user can still open the printed URL.
    return;
  }
  setTimeout(remove, REDIRECT_FILE_LIFETIME_MS).unref();
  process.once('exit', remove);
  // Closing the terminal kills halab without an `exit` event.
  process.once('SIGHUP', () => {
    remove();
    process.kill(process.pid, 'SIGHUP');
  });
  // Detach, so that Ctrl-C does not also kill the browser and the user's other tabs.
  spawn(opener, [file], { detached: true, stdio: 'ignore' }).on('error', remove).unref();
}
