import { writeCheckpointFile } from '../../src/app/lab/checkpoint-file.ts';
import type { Lab } from '../../src/lab/state/lab.ts';

/** Replaces a lab's checkpoint list, without taking snapshots. */
export function recordCheckpoints(lab: Lab, names: readonly string[]): void {
  const checkpoints = names.map((name) => ({
    name,
    lesson: /^lesson-(.+)/.exec(name)?.[1] ?? null,
    createdAt: lab.state.createdAt,
    builtFrom: null,
    baseline: { reachable: [], online: [], quorate: false, connected: [] },
    liveness: null,
    pacemakerNodes: [],
    failures: [],
    units: {},
  }));
  writeCheckpointFile(lab, checkpoints);
}
