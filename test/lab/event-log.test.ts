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
import { noteResult } from '../../src/app/drills/run.ts';
import { checkTask } from '../../src/app/session/check.ts';
import { sessionOf } from '../../src/app/session/session.ts';
import {
  eventFile,
  follow,
  type LoggedEvent,
  noteEvent,
  recorded,
} from '../../src/lab/event-log.ts';
import type { WorkEvent } from '../../src/util/events.ts';
import { type LabInMemory, makeLabInMemory } from '../support/in-memory-lab.ts';

const note = (text: string): WorkEvent => ({ type: 'note', code: 'a-test', text });
const eventsIn = (file: string): LoggedEvent[] =>
  readFileSync(file, 'utf8')
    .trimEnd()
    .split('\n')
    .map((line) => JSON.parse(line) as LoggedEvent);

describe("a lab's file of events", () => {
  let memory: LabInMemory;
  let name: string;
  let file: string;
  beforeEach(() => {
    memory = makeLabInMemory();
    name = memory.lab.record.name;
    file = eventFile(name);
  });
  afterEach(() => memory.remove());

  it('has each event on a line, with its time and the process, and the event is told on', () => {
    const told: WorkEvent[] = [];
    const emit = recorded(name, (event) => told.push(event));
    emit({ type: 'step-started', step: 'box', title: 'Making\nthe box' });
    emit(note('done'));
    expect(told).toEqual([
      { type: 'step-started', step: 'box', title: 'Making\nthe box' },
      note('done'),
    ]);
    expect(eventsIn(file).map(({ at: _at, ...event }) => event)).toEqual(
      told.map((event) => ({ process: process.pid, ...event })),
    );
    noteEvent(name, note('later'), new Date('2026-11-30T08:00:00Z'));
    expect(eventsIn(file).at(-1)?.at).toBe('2026-11-30T08:00:00.000Z');
    expect(statSync(file).mode & 0o077).toBe(0);
  });

  it('holds no secret, and stays JSON', () => {
    noteEvent(name, note('it said password="geheim" and secret: "geheim"'));
    expect(readFileSync(file, 'utf8')).not.toContain('geheim');
    expect(eventsIn(file)[0]).toMatchObject({
      text: 'it said password=(removed) and secret: (removed)',
    });
  });

  it('is put aside when it has grown large', () => {
    writeFileSync(file, 'x'.repeat(2_000_001));
    noteEvent(name, note('new'));
    expect(eventsIn(file)).toMatchObject([{ text: 'new' }]);
    expect(statSync(file.replace('events', 'events-before')).size).toBe(2_000_001);
  });

  it.skipIf(process.platform !== 'linux')('stops nobody on a full disk', () => {
    symlinkSync('/dev/full', file);
    noteEvent(name, note('lost'));
    rmSync(file);
    // Whatever else is amiss is told.
    mkdirSync(file);
    expect(() => noteEvent(name, note('lost'))).toThrow('EISDIR');
  });

  it('is not made for a lab that there is not, or no longer', () => {
    rmSync(memory.lab.folder, { recursive: true });
    noteEvent(name, note('lost'));
    expect(existsSync(memory.lab.folder)).toBe(false);
  });

  it('tells what was observed and judged in a check', async () => {
    for (const machine of Object.keys(memory.power)) memory.power[machine] = 'off';
    const session = await sessionOf(memory.lab, () => {}, memory.tools);
    const [lesson] = session.course.lessons;
    const [task] = lesson?.tasks ?? [];
    if (lesson === undefined || task === undefined) throw new Error('a course without tasks');
    const { verdicts } = await checkTask(session, lesson, task, { now: true });
    const events = eventsIn(file);
    expect(events).toContainEqual(
      expect.objectContaining({
        type: 'observed',
        answered: [],
        silent: ['node1', 'node2'],
        seconds: expect.any(Number),
      }),
    );
    expect(events.filter(({ type }) => type === 'judged')).toEqual(
      verdicts.map(({ expectation, passed, evidence }) =>
        expect.objectContaining({
          of: { lesson: lesson.id, task: task.id },
          expectation,
          passed,
          evidence,
        }),
      ),
    );
    expect(verdicts.length).toBeGreaterThan(0);
  });

  it('tells what a client measured in a drill, and how that was judged', () => {
    const verdict = { passed: false, expectation: 'less than 5 s', evidence: 'no answer for 9 s' };
    const parts = { detection: 6, fencing: null, promotion: 1, start: 2 };
    const outage = { samples: 200, lost: 90, seconds: 9, recovered: true, endedAgo: 1 };
    noteResult(memory.lab, {
      ...{ drill: 'cut', title: 'Cut', passed: false, fault: '', verdicts: [], overload: null },
      outage: { ...outage, client: 'storage', limitSeconds: 5, verdict, parts, row: [] },
    });
    expect(eventsIn(file)).toMatchObject([
      {
        ...{ type: 'sampled', drill: 'cut', client: 'storage' },
        ...{ answered: 110, lost: 90, seconds: 9, parts },
      },
      { type: 'judged', of: { drill: 'cut' }, ...verdict },
    ]);
  });
});

describe('following a file of events', () => {
  let folder: string;
  let file: string;
  let stop: AbortController;
  beforeEach(() => {
    folder = mkdtempSync(join(tmpdir(), 'halab-events-'));
    file = join(folder, 'events.jsonl');
    stop = new AbortController();
  });
  afterEach(() => {
    stop.abort();
    rmSync(folder, { recursive: true });
  });

  const line = (text: string): string => `${JSON.stringify(note(text))}\n`;
  /** The texts of the next events, so many of them. */
  async function next(events: AsyncGenerator<LoggedEvent>, count: number): Promise<string[]> {
    const texts: string[] = [];
    while (texts.length < count) {
      const { value, done } = await events.next();
      if (done === true) break;
      texts.push('text' in value ? (value.text ?? '') : value.type);
    }
    return texts;
  }
  const following = () => follow(file, { signal: stop.signal, pause: 5 });

  it('begins before the file is there, and ends with the signal', async () => {
    const events = following();
    const first = next(events, 2);
    await new Promise((resolve) => setTimeout(resolve, 20));
    writeFileSync(file, line('one') + line('zwölf'));
    expect(await first).toEqual(['one', 'zwölf']);
    const after = events.next();
    stop.abort();
    expect(await after).toEqual({ value: undefined, done: true });
  });

  it('waits for the other half of a line, and passes over what is no event', async () => {
    const [one, two] = [line('eins — zwei'), line('drei')];
    // Within a letter of three bytes.
    const bytes = Buffer.from(one);
    const cut = bytes.indexOf('—') + 1;
    writeFileSync(file, bytes.subarray(0, cut));
    const events = following();
    const first = next(events, 2);
    await new Promise((resolve) => setTimeout(resolve, 20));
    appendFileSync(file, bytes.subarray(cut));
    appendFileSync(file, `half a {"type\n\nnull\n{"kind":1}\n${two}`);
    expect(await first).toEqual(['eins — zwei', 'drei']);
  });

  it('goes on in the new file when the old one is put aside, and misses nothing', async () => {
    writeFileSync(file, line('one'));
    const events = following();
    expect(await next(events, 1)).toEqual(['one']);
    appendFileSync(file, line('two'));
    renameSync(file, join(folder, 'events-before.jsonl'));
    appendFileSync(join(folder, 'events-before.jsonl'), line('three'));
    await new Promise((resolve) => setTimeout(resolve, 5));
    const rest = next(events, 3);
    await new Promise((resolve) => setTimeout(resolve, 20));
    writeFileSync(file, line('four'));
    expect(await rest).toEqual(['two', 'three', 'four']);
  });

  it('sees every line whole that several processes write at the same time', async () => {
    const write = `for (let i = 0; i < 200; i++) require('fs').appendFileSync(process.argv[1],
      JSON.stringify({ type: 'note', text: process.argv[2] + i + 'x'.repeat(3000) }) + '\\n')`;
    const events = following();
    const seen = next(events, 400);
    await Promise.all(
      ['a', 'b'].map((who) => promisify(execFile)(process.execPath, ['-e', write, file, who])),
    );
    const texts = (await seen).map((text) => text.replace(/x+$/, ''));
    expect(new Set(texts).size).toBe(400);
    expect(texts.filter((text) => text.startsWith('a'))).toEqual(
      Array.from({ length: 200 }, (_, index) => `a${index}`),
    );
  });
});
