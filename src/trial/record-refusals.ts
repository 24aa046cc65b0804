import { createHash } from 'node:crypto';
import { mkdirSync } from 'node:fs';
import { join } from 'node:path';
import { type CheckSpec, evaluateCheck } from '../checks/index.ts';
import { isFailed } from '../checks/verdict.ts';
import type { RawObservation } from '../cluster/collect.ts';
import { parseObservation } from '../cluster/parse-observation.ts';
import type { Lab } from '../lab/state/lab.ts';
import { writeFileDurably } from '../util/durable-file.ts';

/** Identifies a check by what it tests, so that a new description keeps its recorded state. */
export const getCheckId = (check: CheckSpec): string =>
  createHash('sha256')
    .update(JSON.stringify(check, (key, value) => (key === 'description' ? undefined : value)))
    .digest('hex')
    .slice(0, 16);

/** Returns the file in a recording directory that holds the last poll in which a check failed. */
export const getRefusalPath = (dir: string, course: string, check: CheckSpec): string =>
  join(dir, `${course}-${getCheckId(check)}.json`);

/**
 * Saves a poll for each check that fails in it, if HALAB_RECORD_DIR names a directory. Contributors
 * turn these files into test fixtures (docs/contributors/testing.md, "Failing states").
 */
export function recordRefusals(lab: Lab, checks: readonly CheckSpec[], raw: RawObservation): void {
  const dir = process.env.HALAB_RECORD_DIR;
  if (!dir) return;
  mkdirSync(dir, { recursive: true });
  // Without the power states, no check fails merely because a VM is off.
  const state = parseObservation(raw);
  for (const check of checks)
    if (isFailed(evaluateCheck(check, state, lab.machines)))
      writeFileDurably(
        getRefusalPath(dir, lab.state.course, check),
        JSON.stringify({ machines: lab.machines, raw }),
      );
}
