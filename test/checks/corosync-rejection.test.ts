import { expect, it } from 'vitest';
import { checkSchema, evaluateCheck } from '../../src/checks/index.ts';
import { formatVerdict } from '../../src/checks/verdict.ts';
import { parseObservation } from '../../src/cluster/parse-observation.ts';
import { machines, recordedRaw } from '../fixtures/load.ts';

const check = checkSchema.parse({ 'corosync-conf': { nodes: ['node1', 'node2'] } });

/** Evaluates the check on a recorded state, to which it adds node1's result of `corosync -t`. */
function evaluate(exitCode: number, text: string, editOutput = (output: string) => output) {
  const raw = recordedRaw('corosync-conf-only');
  const response = raw.responses.node1;
  if (!response?.reached) throw new Error('expected a response from node1');
  const section = `${text}\n@@halab-${raw.token} corosync.test ${exitCode}\n`;
  const node1 = { ...response, output: section + editOutput(response.output) };
  const state = parseObservation({ ...raw, responses: { ...raw.responses, node1 } });
  const verdict = evaluateCheck(check, state, machines);
  return { status: verdict.status, evidence: formatVerdict(verdict, 'default').evidence };
}

// All outputs in this file come from Corosync 3.1.9-2+deb13u1.
const logError = (message: string): string =>
  `Jan 04 08:18:12 error   [MAIN  ] ${message}\nJan 04 08:18:12 error   [MAIN  ] Corosync Cluster Engine exiting with status 8 at main.c:1456.\n`;

it('passes a file that Corosync accepts', () => {
  const output = 'Jan 04 08:18:12 notice  [MAIN  ] Corosync Cluster Engine exiting normally\n';
  expect(evaluate(0, output).status).toBe('passed');
});

it.each([
  [
    'a duplicate nodeid',
    8,
    logError('Nodeid 1 appears twice in corosync.conf'),
    'On node1, corosync.conf is rejected by Corosync: "Nodeid 1 appears twice in corosync.conf" (each node needs its own nodeid line, with a number from 1).',
  ],
  [
    'a missing key file',
    8,
    logError('Could not open /etc/corosync/authkey: No such file or directory'),
    ': "Could not open /etc/corosync/authkey: No such file or directory".',
  ],
  [
    'a token timeout in seconds, after a warning',
    8,
    `Jan 04 08:18:19 warning [MAIN  ] Please migrate config file to nodelist.\n${logError('parse error in config: The token timeout parameter (5 ms) may not be less than (30 ms).')}`,
    'may not be less than (30 ms)" (times in the totem section are in milliseconds).',
  ],
  [
    'an invalid logging option',
    7,
    'parse error in config: unknown value for to_logfile.\n',
    'unknown value for to_logfile" (corosync.conf(5) lists the allowed values).',
  ],
  [
    'a no-break space after a number',
    8,
    'parser error: /etc/corosync/corosync.conf:2: Value of key "totem.version" is expected to be integer in range (0..4294967295), but "2\uFFFD" was given\n',
    'but "2<NBSP>" was given" (the line contains an invisible character: retype the line).',
  ],
  ['a mistake and "to_stderr: no"', 8, '', 'run "corosync -t" and read the log of Corosync.'],
])('fails a file with %s', (_, exitCode, output, evidence) => {
  expect(evaluate(exitCode, output)).toEqual({
    status: 'failed',
    evidence: expect.stringContaining(evidence),
  });
});

it('names a mistake in the node list instead of quoting Corosync', () => {
  const output = logError('parse error in config: No valid name found for local host');
  const { evidence } = evaluate(8, output, (text) => text.replace('name: node1', 'name: nod1'));
  expect(evidence).toContain('has no node with the name node1: it lists nod1 and node2.');
});

it.each([
  ['times out', 137, ''],
  ['cannot start', 127, 'sh: 3: exec: corosync: not found\n'],
])('is unknown if the test %s', (_, exitCode, output) => {
  expect(evaluate(exitCode, output)).toEqual({
    status: 'unknown',
    evidence: expect.stringContaining('could not read the result of "corosync -t" on node1'),
  });
});
