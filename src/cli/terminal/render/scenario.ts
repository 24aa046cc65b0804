import { estimateTrialSeconds } from '../../../app/scenarios/hold.ts';
import { describeHardware, isKeptIn, type Report } from '../../../app/scenarios/reports/report.ts';
import {
  formatOutageTitle,
  formatRow,
  formatRunName,
  formatTotals,
  listCommands,
  listProblems,
  needsExplanation,
  summarizeTrials,
  tableHead,
} from '../../../app/scenarios/reports/text.ts';
import type { TrialOutage, TrialResult } from '../../../app/scenarios/results.ts';
import type { Scenario } from '../../../course/scenario/load.ts';
import { selectTrials } from '../../../course/scenario/plan.ts';
import { escapeControlChars } from '../../../course/yaml/diagnostic.ts';
import { formatList } from '../../../util/format-list.ts';
import { halabCommand } from '../../../util/halab-command.ts';
import { getSeconds } from '../../../util/period.ts';
import { renderTable, type Style, wrap } from '../style.ts';
import { renderExplanation } from './outage.ts';
import { getStdoutStyle } from './text.ts';

/** Two faults and their failbacks cause four outages. The HTML report explains all outages. */
const MAX_EXPLAINED_OUTAGES = 4;

/** Lists what a scenario's set-up reads, runs and reaches outside the VMs. */
export const listHostAccess = ({ setup, outsideAccess, sourceFiles, dir }: Scenario): string[] =>
  [
    sourceFiles.length > 0 && `The set-up copies from ${dir}: ${sourceFiles.join(', ')}`,
    ...setup.map(({ host }) => host && `The set-up runs this command on this host: ${host}`),
    outsideAccess.length > 0 && `The set-up can connect to ${outsideAccess.join(', ')}.`,
  ].flatMap((text) => (text ? escapeControlChars(text) : []));

/** Renders the trials of a valid scenario, and what its set-up may do outside the VMs. */
export function renderPlan(scenario: Scenario, style: Style = getStdoutStyle()): string {
  const { source, trials, client, services, data, switchover, defaultPlan } = scenario;
  const quick = selectTrials(trials, { trial: [], quick: true });
  const rows = trials.map((trial) => [
    quick.includes(trial) ? `${trial.id} *` : trial.id,
    trial.steps.some(({ mayStop }) => mayStop)
      ? `${trial.title} (the service may stop)`
      : trial.title,
  ]);
  const read = client.kind === 'write' ? client.read : null;
  const missing = Object.entries({ read, services: services[0], data, switchover })
    .filter(([, value]) => value === undefined)
    .map(([key]) => `"${key}"`);
  const estimate = (selected: Scenario['trials']): string =>
    `${Math.ceil(estimateTrialSeconds(scenario, selected) / 60)} minutes`;
  const notes = [
    ...listHostAccess(scenario),
    defaultPlan &&
      missing.length > 0 &&
      `With ${formatList(missing)} in the file, the plan would test more.`,
    describeHardware(scenario),
    `On emulated VMs, all trials take about ${estimate(trials)}. --quick runs those with a *, in about ${estimate(quick)}.`,
    `${source} is valid, and has ${trials.length === 1 ? '1 trial' : `${trials.length} trials`}.`,
  ];
  return [
    renderTable(['Trial', 'Fault'], rows, style),
    '',
    ...notes.flatMap((text) => (text ? wrap(text, style.width) : [])),
  ].join('\n');
}

/** Renders each trial that has not passed, or the only trial, and then a table. */
export function renderReport(
  report: Report,
  { page, labName }: { page: string; labName: string },
  style: Style = getStdoutStyle(),
): string {
  const { results } = report;
  const footer = [
    style.bold(formatTotals(report)),
    wrap(report.hardware, style.width),
    `Timelines and logs: ${page}`,
    ...(results.some((result) => isKeptIn(labName, result))
      ? [`Delete the VMs of the failed trials: ${halabCommand(labName, 'destroy')}`]
      : ['halab has deleted the VMs.']),
  ];
  const blocks = [
    ...results
      .filter((result) => needsExplanation(result) || results.length === 1)
      .map((result) => renderTrial(report, result, style)),
    renderTable(tableHead, summarizeTrials(report).map(formatRow), style),
    footer.join('\n'),
  ];
  return `\n${blocks.join('\n\n')}`;
}

function renderTrial(report: Report, result: TrialResult, style: Style): string {
  const { status, trial, measurements } = result;
  const symbols: Record<string, string> = {
    passed: style.good(style.symbols.good),
    failed: style.bad(style.symbols.bad),
  };
  return [
    wrap(
      style.bold(`${formatRunName(result)}: ${trial.title}`),
      style.width,
      `${symbols[status] ?? style.warning('!')} `,
      '  ',
    ),
    ...listProblems(result).map((text) => wrap(text, style.width, '  ')),
    ...listCommands(report, result).map((command) => `  ${command.join(': ')}`),
    ...(status === 'known limit' ? [] : renderOutages(measurements?.outages ?? [], style)),
  ].join('\n');
}

const renderOutages = (outages: readonly TrialOutage[], style: Style): string[] =>
  outages
    .toSorted((a, b) => getSeconds(b) - getSeconds(a))
    .slice(0, MAX_EXPLAINED_OUTAGES)
    .toSorted((a, b) => a.from - b.from)
    .flatMap((outage) => [
      '',
      `  ${formatOutageTitle(outage)}`,
      ...(outage.explanation === null ? [] : [renderExplanation(outage.explanation, style)]),
    ]);
