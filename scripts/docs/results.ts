import { type Attempt, findLatestAttempt, getStatus, type Job } from '../verify/records.ts';
import { formatMarkdownTable } from './markdown-table.ts';

const GROUP_TITLES: Readonly<Record<string, string>> = {
  lesson: 'Lessons of',
  incident: 'Incidents of',
  exam: 'Exams of',
  scenario: 'Trials of the scenario',
  test: 'The test',
};

/** Returns the row of a job, such as "Lessons of `heartbeat`". */
function getGroup({ id }: Job): string {
  const [kind = '', name] = id.split(/[:/@]/);
  return `${GROUP_TITLES[kind]} \`${name}\``;
}

/** Formats the results in docs/tested.md: how many jobs have passed, and which have failed. */
export function formatResults(jobs: readonly Job[], attempts: readonly Attempt[]): string {
  const formatShare = (some: readonly Job[]): string => {
    const passed = some.filter((job) => getStatus(job, attempts) === 'passed');
    return some.length === 0 ? '-' : `${passed.length} of ${some.length}`;
  };
  const formatLastDay = (some: readonly Job[]): string =>
    some
      .flatMap((job) => findLatestAttempt(job, attempts)?.endedAt.slice(0, 10) ?? [])
      .toSorted()
      .at(-1) ?? 'none';
  const rows = [...new Set(jobs.map(getGroup))].map((group) => {
    const own = jobs.filter((job) => getGroup(job) === group);
    const shares = ['@laptop', '@emulated'].map((suffix) =>
      formatShare(own.filter(({ id }) => id.endsWith(suffix))),
    );
    return [group, ...shares, formatLastDay(own)];
  });
  const failed = jobs.filter((job) => getStatus(job, attempts) === 'failed');
  return [
    `${formatShare(jobs)} jobs have a record of a pass with their current content.`,
    formatMarkdownTable(['What', 'Laptop speed', 'Emulated', 'Last record'], rows),
    ...(failed.length === 0
      ? []
      : ['These jobs have failed:', failed.map(({ id }) => `- \`${id}\``).join('\n')]),
  ].join('\n\n');
}
