import { execFileSync } from 'node:child_process';
import { describe, expect, it } from 'vitest';
import { checkSchema, evaluateCheck } from '../../src/checks/index.ts';
import { formatVerdict } from '../../src/checks/verdict.ts';
import { describeUnmetBaseline, getHealthBaseline } from '../../src/cluster/health-baseline.ts';
import { parseObservation } from '../../src/cluster/parse-observation.ts';
import type { ClusterState } from '../../src/cluster/state.ts';
import { loadShellScript } from '../../src/util/shell-script.ts';
import { machines, recordedRaw, recordedState } from '../fixtures/load.ts';

const FIXTURE = 'node2-rejoined-early';

/** Returns the recorded state, with another line in place of the last one in node2's journal. */
function replaceJournalLine(line: string): ClusterState {
  const raw = recordedRaw(FIXTURE);
  const response = raw.responses.node2;
  if (!response?.reached) throw new Error('expected a response from node2');
  const output = response.output.replace(/^.*allegedly just fenced.*$/m, line);
  const responses = { ...raw.responses, node2: { ...response, output } };
  return parseObservation({ ...raw, responses });
}

function getEvidence(check: object, state: ClusterState): string {
  const verdict = evaluateCheck(checkSchema.parse(check), state, machines);
  return formatVerdict(verdict, 'default').evidence;
}

it('names the cause while a cold start or a restore waits for the node', () => {
  const baseline = getHealthBaseline(recordedState('two-online'));
  expect(describeUnmetBaseline(baseline, recordedState(FIXTURE))).toMatch(
    /^node2 stopped Pacemaker/,
  );
});

describe.each([
  { online: { nodes: 'all' } },
  { membership: { nodes: 'all', quorate: true } },
  { unit: { name: 'pacemaker', active: true, on: 'nodes' } },
])('the check %j', (check) => {
  it('names the cause and the remedy if a node has received the result of its own fencing', () => {
    expect(getEvidence(check, recordedState(FIXTURE))).toMatch(
      /node2 stopped Pacemaker.*Delay Corosync's start.*systemctl start pacemaker" on node2/,
    );
  });

  it.each([
    [
      'Pacemaker has started since',
      '[   40.100000] node2 pacemakerd[900]:  notice: Starting Pacemaker 3.0.0',
    ],
    [
      'the node was fenced long after its boot',
      '[  612.000000] node2 pacemaker-controld[252]:  crit: We were allegedly just fenced',
    ],
    ['the journal has no such line', ''],
  ])('does not blame the boot if %s', (_, journal) => {
    expect(getEvidence(check, replaceJournalLine(journal))).not.toContain('fencing');
  });
});

it.skipIf(process.platform !== 'linux').each([
  ['enabled', 'false', true],
  ['enabled', 'true', false],
  ['', 'false', false],
])('with Pacemaker %j at boot and running=%s, reads the journal: %s', (enabled, isUp, reads) => {
  const input = `${loadShellScript('cluster/stacks/pacemaker/scripts/collect.sh')}
    declare -A enabled_units=([pacemaker.service]=${enabled})
    is_running() { ${isUp}; }
    run() { echo "$1"; }
    print_file() { :; }; capture() { :; }; print_pacemaker_status() { :; }
    collect_pacemaker`;
  expect(execFileSync('bash', { input, encoding: 'utf8' }).includes('pacemaker.exit')).toBe(reads);
});
