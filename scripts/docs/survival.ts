import type { Scenario } from '../../src/course/scenario/load.ts';
import { formatMarkdownTable } from './markdown-table.ts';

export type ScenarioPlan = Pick<Scenario, 'name' | 'title'> & {
  readonly trials: readonly { readonly id: string }[];
  readonly limits: readonly { readonly trials: readonly string[]; readonly reason: string }[];
};

/**
 * Formats the table of docs/ci/survival.md and its legend.
 * @param findSummary Returns the result of a trial, such as "4.2 s" or "known limit: outage", or
 * undefined if the trial has not run.
 */
export function formatSurvival(
  scenarios: readonly ScenarioPlan[],
  findSummary: (scenario: string, trial: string) => string | undefined,
): string {
  const formatCell = ({ name, trials }: ScenarioPlan, id: string): string =>
    trials.some((trial) => trial.id === id)
      ? (findSummary(name, id)?.replace(/^[a-z ]+:/, '**$&**') ?? 'not run')
      : '-';
  // The longest plan sets the order, so that similar trials stay together.
  const plans = scenarios.map(({ trials }) => trials).toSorted((a, b) => b.length - a.length);
  const ids = new Set(plans.flat().map(({ id }) => id));
  const table = formatMarkdownTable(
    ['Trial', ...scenarios.map(({ name }) => name)],
    [...ids].map((id) => [id, ...scenarios.map((scenario) => formatCell(scenario, id))]),
  );
  const legend = scenarios.flatMap(({ name, title, limits }) => [
    `- **${name}:** ${title}.`,
    ...limits.map(({ trials, reason }) => `  - Known limit in ${trials.join(', ')}: ${reason}`),
  ]);
  return `${table}\n\n${legend.join('\n')}`;
}
