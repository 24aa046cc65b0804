import { describe, expect, it } from 'vitest';
import { findMissingOutput } from '../../../src/course/text/match-output.ts';

describe('findMissingOutput', () => {
  it.each([
    ['  * Online: [ node1 node2 ]', 'Node List:\n  * Online: [ node1 node2 ]\n'],
    ['64 bytes from 10.0.0.1: time=3.90 ms', '64 bytes from 10.0.0.1: time=12 ms'],
    ['Mon Nov 23 09:33:19 2026 done', 'Thu Dec 17 12:00:00 2026   done'],
    ['lladdr 52:54:00:68:01:0b REACHABLE', 'lladdr 52:54:00:aa:bb:cc REACHABLE'],
    ['a b\n...\ne f', 'a b\nc\nd\ne f'],
    ['cut off after some wo...', 'cut off after some words'],
    ['(sync,hide,\n  rw,secure)', '(sync,hide,rw,secure)'],
    ['', 'anything'],
  ])('accepts output that matches %j', (expected, output) => {
    expect(findMissingOutput(expected.split('\n'), output)).toBeNull();
  });

  it.each([
    ['Started node1', 'Stopped', 'Started node1'],
    ['a b\n...\ne f', 'e f\na b', 'e f'],
    ['a b', 'a x b', 'a b'],
  ])('reports the missing fragment of %j', (expected, output, missing) => {
    expect(findMissingOutput(expected.split('\n'), output)).toBe(missing);
  });
});
