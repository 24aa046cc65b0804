import { XMLParser, XMLValidator } from 'fast-xml-parser';
import { describe, expect, it } from 'vitest';
import { reporters } from '../../../src/app/smoke/reporters.ts';
import type { SmokeResult } from '../../../src/app/smoke/results.ts';

const results: SmokeResult[] = [
  {
    lesson: 'virtual-ip',
    name: 'task vip: passes',
    passed: true,
    detail: 'passed: started once.',
    seconds: 12.34,
  },
  {
    lesson: 'virtual-ip',
    name: 'drill power-cut',
    passed: false,
    detail: 'failed: too long & <late>.\nmore',
    seconds: 99,
    outageSeconds: 91.2,
  },
];

describe('the reporters', () => {
  it('tap numbers the results and ends with the plan', () => {
    const reporter = reporters.tap();
    const text = results.map((result) => reporter.result(result)).join('') + reporter.end(results);
    expect(text.split('\n')).toEqual([
      'TAP version 14',
      'ok 1 - virtual-ip: task vip: passes # 12.3 s',
      '  # passed: started once.',
      'not ok 2 - virtual-ip: drill power-cut # 99.0 s',
      '  # failed: too long & <late>.',
      '  # more',
      '1..2',
      '',
    ]);
  });

  it('junit writes valid XML with a failure element for each failed case', () => {
    const text = reporters.junit().end(results);
    expect(XMLValidator.validate(text)).toBe(true);
    const { testsuites } = new XMLParser({ ignoreAttributes: false }).parse(text);
    expect(testsuites.testsuite['@_failures']).toBe('1');
    expect(testsuites.testsuite.testcase[1].failure['@_message']).toBe(
      'failed: too long & <late>.',
    );
  });

  it('tap and junit strip control characters', () => {
    const printed = { ...results[0], detail: '\u001b[31mred\u001b[0m\u0007' } as SmokeResult;
    expect(reporters.tap().result(printed)).toContain('  # red\n');
    expect(reporters.junit().end([printed])).toContain('<system-out>red</system-out>');
  });

  it('json includes the measured outage', () => {
    expect(JSON.parse(reporters.json().end(results)).results[1].outageSeconds).toBe(91.2);
  });

  it('report a skipped case as neither passed nor failed, with its reason', () => {
    const skipped: SmokeResult[] = [
      {
        lesson: 'drbd',
        name: 'drill cut',
        passed: false,
        isSkipped: true,
        seconds: 0,
        detail: 'not run',
      },
    ];
    expect(reporters.tap().result(skipped[0] as SmokeResult)).toBe(
      'TAP version 14\nok 1 - drbd: drill cut # SKIP not run\n',
    );
    const { testsuites } = new XMLParser({ ignoreAttributes: false }).parse(
      reporters.junit().end(skipped),
    );
    expect(testsuites.testsuite).toMatchObject({
      '@_failures': '0',
      '@_skipped': '1',
      testcase: { skipped: { '@_message': 'not run' } },
    });
  });
});
