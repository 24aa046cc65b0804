import { execFile } from 'node:child_process';
import {
  appendFileSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readFileSync,
  renameSync,
  rmSync,
  statSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs';
import { tmpdir } from 'node:os';
import { join } from 'node:path';
import { promisify } from 'node:util';
import { afterEach, beforeEach, describe, expect, it } from 'vitest';
import { createSession } from '../../../src/app/course/session.ts';
import { logDrillResult } from '../../../src/app/drills/run.ts';
import { checkTask } from '../../../src/app/tasks/check.ts';
import {
  followEvents,
  getEventLogFile,
  type LoggedEvent,
  logEvent,
  withEventLog,
} from '../../../src/lab/state/event-log.ts';
import type { WorkEvent } from '../../../src/util/events.ts';
import { createInMemoryLab, type InMemoryLab } from '../../support/in-memory-lab.ts';

const note = (text: string): WorkEvent => ({ type: 'note', code: 'a-test', text });
const readEvents = (file: string): LoggedEvent[] =>
  readFileSync(file, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as LoggedEvent);

describe('the event log', () => {
  let memory: InMemoryLab;
  let name: string;
  let file: string;
  beforeEach(() => {
    memory = createInMemoryLab();
    name = memory.lab.state.name;
    file = getEventLogFile(name);
  });
  afterEach(() => memory.remove());

  it('writes one line per event with the time and pid, and forwards the event', () => {
    const forwarded: WorkEvent[] = [];
    const emit = withEventLog(name, (event) => forwarded.push(event));
    emit({ type: 'step-started', step: 'box', title: 'Making\nthe box' });
    emit(note('done'));
    expect(forwarded).toEqual([
      { type: 'step-started', step: 'box', title: 'Making\nthe box' },
      note('done'),
    ]);
    expect(readEvents(file).map(({ at: _at, ...event }) => event)).toEqual(
      forwarded.map((event) => ({ process: process.pid, ...event })),
    );
    logEvent(name, note('later'), new Date('2026-11-30T08:00:00Z'));
    expect(readEvents(file).at(-1)?.at).toBe('2026-11-30T08:00:00.000Z');
    expect(statSync(file).mode & 0o077).toBe(0);
  });

  it('redacts secrets and remains valid JSON', () => {
    logEvent(name, note('it said password="geheim" and secret: "geheim"'));
    expect(readFileSync(file, 'utf8')).not.toContain('geheim');
    expect(readEvents(file)[0]).toMatchObject({
      text: 'it said password=(removed) and secret: (removed)',
    });
  });

  it('is rotated when it is large', () => {
    writeFileSync(file, 'x'.repeat(2_000_001));
    logEvent(name, note('new'));
    expect(readEvents(file)).toMatchObject([{ text: 'new' }]);
    expect(statSync(file.replace('events', 'events-before')).size).toBe(2_000_001);
  });

  it.skipIf(process.platform !== 'linux')('ignores a full disk', () => {
    symlinkSync('/dev/full', file);
    logEvent(name, note('lost'));
    rmSync(file);
    // Other errors are thrown.
    mkdirSync(file);
    expect(() => logEvent(name, note('lost'))).toThrow('EISDIR');
  });

  it('is not created for a lab that does not exist', () => {
    rmSync(memory.lab.dir, { recursive: true });
    logEvent(name, note('lost'));
    expect(existsSync(memory.lab.dir)).toBe(false);
  });

  it('records the observation and the verdicts of a check', async () => {
    for (const machine of Object.keys(memory.power)) memory.power[machine] = 'off';
    const session = await createSession(memory.lab, () => {}, memory.deps);
    const [lesson] = session.course.lessons;
    const [task] = lesson?.tasks ?? [];
    if (lesson === undefined || task === undefined) throw new Error('a course without tasks');
    const { verdicts } = await checkTask(session, lesson, task, { noWait: true });
    const events = readEvents(file);
    expect(events).toContainEqual(
      expect.objectContaining({
        type: 'observed',
        reachable: [],
        unreachable: ['node1', 'node2'],
        seconds: expect.any(Number),
      }),
    );
    expect(events.filter(({ type }) => type === 'evaluated')).toEqual(
      verdicts.map(({ expectation, status, evidence }) =>
        expect.objectContaining({
          of: { lesson: lesson.id, task: task.id },
          expectation,
          status,
          evidence,
        }),
      ),
    );
    expect(verdicts.length).toBeGreaterThan(0);
  });

  it('records the outage measurement and the verdict of a drill', () => {
    const logged = {
      status: 'failed',
      code: 'outage.too-long',
      data: {},
      expectation: 'less than 5 s',
      evidence: 'no response for 9 s',
    } as const;
    const verdict = {
      ...logged,
      permanent: false,
      expected: { code: 'outage.expected', data: {} },
    };
    const parts = { detection: 6, fencing: null, stop: null, promotion: 1, start: 2, client: null };
    const outage = {
      samples: 200,
      lost: 90,
      seconds: 9,
      longestSeconds: 7,
      recovered: true,
      longestFrom: 0,
      causes: {},
      lines: [],
    };
    logDrillResult(memory.lab, {
      ...{
        drill: 'cut',
        title: 'Cut',
        passed: false,
        status: 'failed',
        fault: '',
        verdicts: [],
        overload: null,
        answers: {},
      },
      outage: { ...outage, client: 'storage', limitSeconds: 5, verdict, parts, intervals: [] },
    });
    expect(readEvents(file)).toMatchObject([
      {
        ...{ type: 'sampled', drill: 'cut', client: 'storage' },
        ...{ answered: 110, lost: 90, seconds: 9, longestSeconds: 7, parts },
      },
      { type: 'evaluated', of: { drill: 'cut' }, ...logged },
    ]);
  });
});

describe('followEvents', () => {
  let dir: string;
  let file: string;
  let stop: AbortController;
  beforeEach(() => {
    dir = mkdtempSync(join(tmpdir(), 'halab-events-'));
    file = join(dir, 'events.jsonl');
    stop = new AbortController();
  });
  afterEach(() => {
    stop.abort();
    rmSync(dir, { recursive: true });
  });

  const line = (text: string): string => `${JSON.stringify(note(text))}\n`;
  /** Returns the texts of the next `count` events. */
  async function next(events: AsyncGenerator<LoggedEvent>, count: number): Promise<string[]> {
    const texts: string[] = [];
    while (texts.length < count) {
      const { value, done } = await events.next();
      if (done === true) break;
      texts.push('text' in value ? (value.text ?? '') : value.type);
    }
    return texts;
  }
  const follow = () => followEvents(file, { signal: stop.signal, intervalMs: 5 });

  it('waits for the file to appear and stops when the signal aborts', async () => {
    const events = follow();
    const first = next(events, 2);
    await new Promise((resolve) => setTimeout(resolve, 20));
    writeFileSync(file, line('one') + line('zwölf'));
    expect(await first).toEqual(['one', 'zwölf']);
    const after = events.next();
    stop.abort();
    expect(await after).toEqual({ value: undefined, done: true });
  });

  it('waits for the rest of a partial line and skips invalid lines', async () => {
    const [one, two] = [line('eins — zwei'), line('drei')];
    // Split the line inside a three-byte character.
    const bytes = Buffer.from(one);
    const cut = bytes.indexOf('—') + 1;
    writeFileSync(file, bytes.subarray(0, cut));
    const events = follow();
    const first = next(events, 2);
    await new Promise((resolve) => setTimeout(resolve, 20));
    appendFileSync(file, bytes.subarray(cut));
    appendFileSync(file, `half a {"type\n\nnull\n{"kind":1}\n${two}`);
    expect(await first).toEqual(['eins — zwei', 'drei']);
  });

  it('continues in the new file after a rotation without missing events', async () => {
    writeFileSync(file, line('one'));
    const events = follow();
    expect(await next(events, 1)).toEqual(['one']);
    appendFileSync(file, line('two'));
    renameSync(file, join(dir, 'events-before.jsonl'));
    appendFileSync(join(dir, 'events-before.jsonl'), line('three'));
    await new Promise((resolve) => setTimeout(resolve, 5));
    const rest = next(events, 3);
    await new Promise((resolve) => setTimeout(resolve, 20));
    writeFileSync(file, line('four'));
    expect(await rest).toEqual(['two', 'three', 'four']);
  });

  it('reads intact lines while several processes write concurrently', async () => {
    const write = `for (let i = 0; i < 200; i++) require('fs').appendFileSync(process.argv[1],
      JSON.stringify({ type: 'note', text: process.argv[2] + i + 'x'.repeat(3000) }) + '\\n')`;
    const events = follow();
    const seen = next(events, 400);
    await Promise.all(
      ['a', 'b'].map((writer) =>
        promisify(execFile)(process.execPath, ['-e', write, file, writer]),
      ),
    );
    const texts = (await seen).map((text) => text.replace(/x+$/, ''));
    expect(new Set(texts).size).toBe(400);
    expect(texts.filter((text) => text.startsWith('a'))).toEqual(
      Array.from({ length: 200 }, (_, index) => `a${index}`),
    );
  });
});
