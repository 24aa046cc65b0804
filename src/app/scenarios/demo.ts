import { join } from 'node:path';
import { loadScenario, type Scenario } from '../../course/scenario/load.ts';
import { type ClientView, describeUnserved, STABLE_SECONDS } from '../../trial/client/view.ts';
import { judgeTrial } from '../../trial/judge.ts';
import { runTrial } from '../../trial/run.ts';
import type { Trial, TrialStep } from '../../trial/steps.ts';
import { HalabError } from '../../util/errors.ts';
import { withLock } from '../../util/lock.ts';
import { scenariosDir } from '../../util/paths.ts';
import { findLongest } from '../../util/period.ts';
import { scaleTimeout } from '../../util/timeouts.ts';
import { assertCanReplaceLab } from '../lifecycle/temporary-lab.ts';
import { SetupError } from './image.ts';
import { createScenarioLab, removeScenarioLab, type ScenarioLabOptions } from './lab.ts';

/** Runs the demo's trial, and can show the lab meanwhile. */
export type ShowDuring = <T>(work: () => Promise<T>) => Promise<T>;

/**
 * Starts the demo's cluster, cuts the power to its active node, and always deletes the lab.
 * @returns The judgement, the nodes that had the address in order, and the longest outage or null.
 * @throws HalabError if the lab is busy or has another purpose (exit 2), the cluster does not
 * start, or the signal aborts.
 */
export async function runDemo(options: ScenarioLabOptions, showDuring: ShowDuring) {
  const { labName } = options;
  const scenario = loadScenario(join(scenariosDir, 'demo', 'demo.yaml'));
  return withLock(labName, 'running the demo', async () => {
    assertCanReplaceLab({ labName, purpose: 'demo' });
    try {
      const handle = await createScenarioLab(scenario, 'demo', options);
      const evidence = await showDuring(() => runTrial(handle, buildTrial(scenario), options));
      const outage = findLongest(evidence.client?.view.outages ?? []);
      return {
        ...judgeTrial(evidence, labName),
        nodes: [...new Set(evidence.client?.activity.map(({ node }) => node))],
        outage: outage ? { ...outage, explanation: evidence.client?.explain(outage, []) } : null,
      };
    } catch (error) {
      if (!(error instanceof SetupError)) throw error;
      // The advice of a SetupError is for an author who can inspect the VMs.
      throw new HalabError("The demo's cluster did not start.", {
        reason: `${error.message}\n${error.reason}`,
        next: 'Run the same command again when the host is less busy.',
      });
    } finally {
      await removeScenarioLab(options);
    }
  });
}

/** The runner verifies that the node stays off, so only the other node can serve the page again. */
function buildTrial(scenario: Scenario): Trial {
  const { client: spec, clientMachine: machine, active, expect } = scenario;
  const isServedAgain = ({ outages, servedSeconds }: ClientView): boolean =>
    outages.length > 0 && servedSeconds >= 2 * STABLE_SECONDS;
  const ready: TrialStep = { type: 'expect', servedSeconds: STABLE_SECONDS };
  const failover: TrialStep[] = [
    { type: 'fault', kind: 'power-off', on: 'active' },
    {
      type: 'wait-for-client',
      progressText: 'waiting for the page',
      isOver: (view, seconds) =>
        isServedAgain(view) || seconds > scaleTimeout(expect.maxOutageSeconds),
      findProblem: (view) => (isServedAgain(view) ? null : describeUnserved(view)),
    },
  ];
  return {
    client: { machine, spec, active, runtimeSeconds: 'infinity' },
    steps: [
      { type: 'stage', step: 'serve', title: `Requesting ${spec.target}`, steps: [ready] },
      { type: 'stage', step: 'cut', title: "Cutting the active node's power", steps: failover },
    ],
  };
}
