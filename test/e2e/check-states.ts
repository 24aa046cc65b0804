// Tests the checks http, vrrp, haproxy, placement and node-attribute on the VMs of a running lab.
//
//   node test/e2e/check-states.ts --lab LAB COURSE [NAME ...]
//
// The script puts the lab into each state of check-states/COURSE.yaml in turn, verifies the message
// code of each check, and records the state for the unit tests. That file says which lab it needs.
// Exits with 1 if a code is wrong.

import assert from 'node:assert/strict';
import { setTimeout } from 'node:timers/promises';
import { parseArgs } from 'node:util';
import { evaluateCheck, getRelevantMachines, getRequiredCommands } from '../../src/checks/index.ts';
import { formatMessage } from '../../src/checks/messages.ts';
import { collect } from '../../src/cluster/collect.ts';
import { parseObservation } from '../../src/cluster/parse-observation.ts';
import { createSshShell } from '../../src/lab/ssh/ssh.ts';
import { readLab } from '../../src/lab/state/lab.ts';
import { runLocally } from '../../src/util/local-runner.ts';
import { getCheckFixtures, readCheckStates } from '../fixtures/check-states.ts';
import { storeRecorded } from '../fixtures/recorded.ts';
import { log } from './log.ts';

const MAX_POLLS = 3;

const { positionals, values } = parseArgs({
  allowPositionals: true,
  options: { lab: { type: 'string' } },
});
const [course = '', ...names] = positionals;
const lab = readLab(values.lab ?? assert.fail('Name a lab with --lab.'));
const shell = createSshShell(lab, runLocally);
const { prelude, states } = readCheckStates(course);

async function runScript(machine: string, script: string): Promise<void> {
  const result = await shell.runAsRoot(machine, `set -e\n${prelude}\n${script}`, {
    timeoutMs: 60_000,
  });
  assert.equal(result.exitCode, 0, `${machine}: ${script}: ${result.stderr}`);
}

/** Records a state. Returns true if every check gives the expected code. */
async function recordState({ name, apply, expect }: (typeof states)[number]): Promise<boolean> {
  for (const [on, script] of Object.entries(apply))
    await Promise.all(on.split(' ').map((machine) => runScript(machine, script)));
  const checks = expect.map(([, check]) => check);
  for (let poll = 1; ; poll += 1) {
    await setTimeout(1000 * poll);
    const raw = await collect(shell, getRelevantMachines(checks, lab.machines), {
      commands: getRequiredCommands(checks, lab.machines),
      commandsOnly: course === 'load-balancing',
      membership: false,
      timeoutMs: 90_000,
    });
    const mistakes = expect.flatMap(([code, check]) => {
      const verdict = evaluateCheck(check, parseObservation(raw), lab.machines);
      return verdict.code === code
        ? []
        : [`expected ${code}: ${formatMessage(verdict, lab.state.name)}`];
    });
    if (mistakes.length > 0 && poll < MAX_POLLS) continue;
    storeRecorded(
      { versions: getCheckFixtures(course), lesson: 'states', name },
      { note: '', ...raw },
    );
    log([`${mistakes.length === 0 ? 'ok' : 'WRONG'}: ${name}`, ...mistakes].join('\n  '));
    return mistakes.length === 0;
  }
}

let wrongCount = 0;
for (const state of states)
  if ((names.length === 0 || names.includes(state.name)) && !(await recordState(state)))
    wrongCount += 1;
process.exit(wrongCount === 0 ? 0 : 1);
