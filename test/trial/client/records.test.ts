import { expect, it } from 'vitest';
import { compareRecords } from '../../../src/trial/client/records.ts';
import type { Sample } from '../../../src/trial/client/samples.ts';

const sample = { at: 0, seconds: 1, connection: 'new', server: '', error: '' } as const;
/** The service has acknowledged all records except 30. */
const samples: Sample[] = [10, 20, 30, 40].map((record) => ({
  ...{ ...sample, record, isOk: record !== 30 },
}));

it.each<[string, Record<string, number[]>, number[], string[]]>([
  ['all records', { '': [40, 30, 20, 10] }, [], []],
  ['only the acknowledged records', { '': [10, 20, 40] }, [], []],
  ['earlier and later records', { '': [1, 1, 10, 20, 40, 50] }, [], []],
  ['a lost record', { '': [10, 40] }, [20], []],
  ['no records', { '': [] }, [10, 20, 40], []],
  [
    'duplicates',
    { '': [10, 20, 20, 30, 30, 40] },
    [],
    ['The service stored 2 records twice, starting with 20.'],
  ],
  [
    'a record that nobody wrote',
    { '': [10, 20, 25, 40] },
    [],
    ['The service has 1 record that the client never sent, starting with 25.'],
  ],
  ['servers that differ only in later records', { a: [10, 20, 40], b: [10, 20, 40, 50] }, [], []],
  ['a record that all servers lack', { a: [10, 40], b: [10, 40] }, [20], []],
  [
    'diverged servers',
    { a: [10, 20, 40], b: [10, 30] },
    [],
    [
      'a lacks 1 record of the other servers, starting with 30.',
      'b lacks 2 records of the other servers, starting with 20.',
    ],
  ],
  [
    'a duplicate on one server',
    { a: [10, 20, 40], b: [10, 20, 40, 40] },
    [],
    ['The service on b stored 1 record twice, starting with 40.'],
  ],
])('compares the log with %s', (_, copies, lost, inconsistencies) => {
  expect(compareRecords(samples, new Map(Object.entries(copies)))).toEqual({
    lost: samples.filter(({ record }) => lost.includes(record)),
    inconsistencies,
  });
});

it('counts a record as lost if only a former primary has it', () => {
  const moved = samples.map((each) => ({ ...each, server: each.record < 30 ? 'a' : 'b' }));
  const copies = new Map(Object.entries({ a: [10, 20], b: [10, 40] }));
  expect(compareRecords(moved, copies).lost).toMatchObject([{ record: 20 }]);
});

it('ignores the record of a request that still waits on another connection', () => {
  const other: Sample = { ...sample, connection: 'long-lived', record: 15, isOk: true };
  const copies = new Map([['', [10, 15, 20, 25, 40]]]);
  expect(compareRecords([...samples, other], copies).inconsistencies).toEqual([]);
});
