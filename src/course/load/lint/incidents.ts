import { type CheckSpec, getCheckKind, isExpensiveCheck } from '../../../checks/index.ts';
import {
  builtInStages,
  type IncidentCluster,
  type IncidentFile,
  type IncidentStep,
} from '../../model/incident.ts';
import type { YamlFile } from '../../yaml/yaml-file.ts';

// Lint rules for incident and exam files that the schemas cannot express.

type Path = readonly PropertyKey[];

/**
 * Reports expensive checks in a list that halab waits for. A wait never evaluates them.
 * @param alternative Where the author can use such a check instead.
 */
export function reportExpensiveChecks(
  yaml: YamlFile,
  path: Path,
  checks: readonly CheckSpec[],
  alternative = 'a requirement, a criterion or under "resolved"',
): void {
  for (const [index, check] of checks.entries()) {
    if (isExpensiveCheck(check))
      yaml.report(
        [...path, index],
        `halab cannot wait for the check "${getCheckKind(check)}"; use it in ${alternative}`,
      );
  }
}

/** Reports expensive checks in the `wait-for` steps of a list. */
export function reportInvalidWaits(
  yaml: YamlFile,
  path: Path,
  steps: readonly IncidentStep[] = [],
): void {
  for (const [index, { 'wait-for': checks = [] }] of steps.entries())
    reportExpensiveChecks(yaml, [...path, index, 'wait-for'], checks);
}

/** Reports references to requirements and stages that the incident's grading does not have. */
export function reportInvalidStages(
  yaml: YamlFile,
  file: IncidentFile,
  cluster: IncidentCluster,
): void {
  const requirements = cluster.requirements.map(({ id }) => id);
  for (const [index, id] of file.violates.entries())
    if (!requirements.includes(id)) reportUnknown(yaml, ['violates', index], id, requirements);
  const stages = [...builtInStages, ...requirements];
  for (const [index, { refusedBy }] of file.wrongFixes.entries()) {
    const path = ['wrongFixes', index, 'refusedBy'];
    const reason = explainSkippedStage(refusedBy, file);
    if (!stages.includes(refusedBy)) reportUnknown(yaml, path, refusedBy, stages);
    else if (reason !== null)
      yaml.report(path, `the stage "${refusedBy}" can refuse nothing, because ${reason}`);
  }
}

/** Returns why an incident's grading skips a stage, or null if the grading has that stage. */
function explainSkippedStage(
  stage: string,
  { violates, resolved, crash }: IncidentFile,
): string | null {
  if (violates.includes(stage)) return '"violates" makes it part of the stage "cause"';
  if (stage === 'crash' && crash.length === 0) return 'the key "crash" lists no node';
  if (stage === 'cause' && violates.length + resolved.length === 0)
    return 'the keys "violates" and "resolved" list nothing';
  return null;
}

/** Reports a reference to a name that does not exist. */
export function reportUnknown(
  yaml: Pick<YamlFile, 'report'>,
  path: Path,
  name: string,
  known: readonly string[],
): void {
  // A hostile file could make each of thousands of messages list thousands of names.
  const names = known.join(', ');
  const expected = names.length > 1000 ? `${names.slice(0, 1000)}...` : names;
  yaml.report(path, `unknown name "${name}"; expected one of ${expected}`);
}
