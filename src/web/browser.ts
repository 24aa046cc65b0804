import { spawn } from 'node:child_process';
import { randomBytes } from 'node:crypto';
import { rmSync, writeFileSync } from 'node:fs';
import { homedir } from 'node:os';
import { join } from 'node:path';

/** Milliseconds that a browser has to start and read the file: long, since the lab's machines keep the computer busy. */
const keptFor = 120_000;

/** Where halab was started. */
interface Surroundings {
  readonly isTerminal: boolean;
  readonly platform: string;
  readonly env: NodeJS.ProcessEnv;
}

/** The program that hands a file to the user's browser; null: nobody sits at this computer's screen, as far as can be told. */
export function openerIn({ isTerminal, platform, env }: Surroundings): string | null {
  if (!isTerminal || env.SSH_CONNECTION || env.SSH_TTY) return null;
  if (platform === 'darwin') return 'open';
  // Without a screen xdg-open would start a browser of text.
  return env.DISPLAY || env.WAYLAND_DISPLAY ? 'xdg-open' : null;
}

/**
 * Has the user's browser open the desk's address, if it can. Other users can read a program's arguments, so the browser is given a file
 * that leads there, and that the user alone can read. It lies in the home itself: a snap reads neither hidden folders nor /tmp.
 * The file goes after a while, or when halab ends.
 */
export function openInBrowser(address: string, opener: string): void {
  const file = join(homedir(), `halab-desk-${randomBytes(4).toString('hex')}.html`);
  const page = `<!doctype html><meta http-equiv="refresh" content="0; url=${address}"><a href="${address}">halab desk</a>\n`;
  const remove = (): void => rmSync(file, { force: true });
  try {
    writeFileSync(file, page, { mode: 0o600, flag: 'wx' });
  } catch {
    // A home that takes no files: the address is printed all the same.
    return;
  }
  setTimeout(remove, keptFor).unref();
  process.once('exit', remove);
  // A terminal that is closed ends halab without that event.
  process.once('SIGHUP', () => {
    remove();
    process.kill(process.pid, 'SIGHUP');
  });
  // Apart from the terminal: Ctrl-C is not to end a browser that has the user's other pages by then.
  spawn(opener, [file], { detached: true, stdio: 'ignore' }).on('error', remove).unref();
}
