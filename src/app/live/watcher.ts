import { createHash } from 'node:crypto';
import { statSync } from 'node:fs';
import { dirname, join } from 'node:path';
import { fileURLToPath } from 'node:url';
import type { Lab } from '../../lab/lab.ts';
import { isOwn } from '../../util/own-folder.ts';
import { packageVersion } from '../../util/paths.ts';
import { sleepUnlessAborted } from '../../util/wait.ts';
import type { Session, Tools } from '../session/session.ts';
import { type LabNow, withSeen } from './now.ts';
import { Observer, sessionOfOnlooker } from './observer.ts';
import { tellAt, toldAt } from './telling.ts';

/**
 * Watches a lab for a window. Its machines are looked at once, however many windows there are: the first is the observer and
 * tells the others what it sees. When it ends, or says nothing for some seconds, they go on from what they were told last, and
 * one of them is the observer from then on.
 */
export class Watcher {
  /** Told when the picture is another one. */
  onChange: () => void = () => {};
  private readonly session: Session;
  /** Milliseconds; a test has shorter ones. */
  private readonly second: number;
  private readonly place: string;
  private picture: () => LabNow;
  /** How the lab was before who makes the picture now had looked. */
  private before: LabNow | null = null;

  constructor(session: Session, second = 1000) {
    this.session = session;
    this.second = second;
    this.place = placeOf(session.lab);
    const observer = new Observer(session, second);
    this.picture = () => observer.now();
  }

  /** Watches until the signal aborts. @throws what keeps the lab from being watched: that it is gone, too. */
  async watch(signal: AbortSignal): Promise<void> {
    while (!signal.aborted) {
      const wasTold = await this.listen(signal);
      // The others have lost the observer as well: they are not to begin all at once.
      if (wasTold) await sleepUnlessAborted(Math.random() * this.second, signal);
      else if (!signal.aborted) await this.look(signal);
    }
  }

  /** The lab as it is now. */
  now(): LabNow {
    const now = this.picture();
    return now.seenAt === null && this.before !== null ? withSeen(now, this.before) : now;
  }

  private show(picture: () => LabNow): void {
    this.before = this.now();
    this.picture = picture;
  }

  /** Shows what the observer tells, as long as there is one. @returns whether there was. */
  private async listen(signal: AbortSignal): Promise<boolean> {
    const { second, session } = this;
    let wasTold = false;
    if (!this.hasPlace()) return wasTold;
    const lab = session.lab.record.name;
    for await (const told of toldAt(this.place, { lab, second, signal })) {
      wasTold = true;
      this.show(() => ({ ...told, at: new Date().toISOString() }));
      this.onChange();
    }
    return wasTold;
  }

  /** Is the observer, until another one is. */
  private async look(signal: AbortSignal): Promise<void> {
    const relieved = new AbortController();
    const until = AbortSignal.any([signal, relieved.signal]);
    const observer = new Observer(this.session, this.second, this.now().client);
    let changes = 0;
    observer.onChange = () => {
      changes += 1;
      this.onChange();
    };
    this.show(() => observer.now());
    const work = [observer.watch(until), this.tell(() => changes, until)];
    try {
      await Promise.race(work);
    } finally {
      relieved.abort();
    }
    await Promise.all(work);
  }

  /** Tells the others, until one of them is the observer. */
  private async tell(changes: () => number, signal: AbortSignal): Promise<void> {
    const { second } = this;
    while (!signal.aborted) {
      try {
        if (this.hasPlace())
          return await tellAt(this.place, { now: () => this.now(), changes, second, signal });
      } catch (error) {
        // On a full disk, for instance, each window looks for itself.
        if ((error as NodeJS.ErrnoException).syscall === undefined) throw error;
      }
      await sleepUnlessAborted(second, signal);
    }
  }

  /** Whether the lab has a run folder, and of our own. Without one nobody reaches the machines, and there is little to share. */
  private hasPlace(): boolean {
    const folder = dirname(this.place);
    return isOwn(dirname(folder)) && isOwn(folder);
  }
}

/**
 * Where the observer of a lab tells what it sees. Another halab has another place, also one that was only built anew: it may make
 * another picture, and looks for itself. So has a lab that was made anew.
 */
function placeOf({ runFolder, record }: Lab): string {
  const { mtimeMs } = statSync(fileURLToPath(import.meta.url));
  const both = `${packageVersion()} ${mtimeMs} ${record.createdAt}`;
  return join(runFolder, `watch-${createHash('sha256').update(both).digest('hex').slice(0, 8)}`);
}

/** Who watches the lab of that name. @throws HalabError when there is none (exit 2). */
export const watcherOf = async (name: string, tools?: Tools, second?: number): Promise<Watcher> =>
  new Watcher(await sessionOfOnlooker(name, tools), second);
