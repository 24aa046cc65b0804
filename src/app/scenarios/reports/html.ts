import { html, raw } from 'hono/html';
import { tabulateExplanation } from '../../../cluster/outage/phases.ts';
import type { Measurements, TrialOutage, TrialResult } from '../results.ts';
import type { Report } from './report.ts';
import {
  formatOutageTitle,
  formatRow,
  formatRunName,
  formatTotals,
  listCommands,
  listProblems,
  summarizeTrials,
  tableHead,
} from './text.ts';
import { drawTrial } from './timeline.ts';

const style = `
:root { color-scheme: light dark }
body { font: 15px/1.5 system-ui, sans-serif; max-width: 960px; margin: 2rem auto; padding: 0 1rem }
section { margin-top: 2.5rem }
h2 { font-size: 1.15rem; margin-bottom: 0 }
table { border-collapse: collapse; width: 100%; margin: 0.75rem 0 }
th, td { text-align: left; vertical-align: top; padding: 0.25rem 1rem 0.25rem 0; border-bottom: 1px solid #8884 }
td:not(:last-child), th:not(:last-child) { white-space: nowrap; width: 1% }
svg { max-width: 100%; height: auto }
summary { cursor: pointer }
b { color: light-dark(#7d4e00, #e3b341) }
b.passed { color: light-dark(#1a7f37, #3fb950) }
b.failed, b.error { color: light-dark(#cf222e, #ff7b72) }
`;

const renderTable = (head: readonly string[], rows: readonly (readonly unknown[])[]) =>
  html`<table>
<tr>${head.map((cell) => html`<th>${cell}</th>`)}</tr>
${rows.map((cells) => html`<tr>${cells.map((cell) => html`<td>${cell}</td>`)}</tr>\n`)}</table>`;

const getAnchor = ({ trial, round }: TrialResult): string => `${trial.id}.${round}`;
const renderStatus = ({ status }: TrialResult, text: string = status) =>
  html`<b class="${status}">${text}</b>`;

function renderOutage(outage: TrialOutage, isExpanded: boolean) {
  const { error, explanation } = outage;
  const details =
    explanation === null
      ? html`<p>This outage has no phases. It is too short, or the logs show no failover.</p>`
      : tabulateExplanation(explanation).map(({ head, rows }) => renderTable(head, rows));
  return html`<details ${isExpanded && 'open'}>
<summary>${formatOutageTitle(outage)}</summary>
${error && html`<p>The client's last error: <code>${error}</code></p>`}${details}
</details>`;
}

const renderMeasurements = ({ trial, status }: TrialResult, measurements: Measurements) =>
  html`${raw(drawTrial(trial.title, measurements))}
<ol>${measurements.events.map(({ at, text }) => html`<li>${at} s: ${text}</li>`)}</ol>
${measurements.outages.map((outage) => renderOutage(outage, status === 'failed'))}`;

const renderTrial = (report: Report, result: TrialResult) =>
  html`<section id="${getAnchor(result)}">
<h2>${formatRunName(result)}: ${renderStatus(result)}</h2>
<p>${result.trial.title}. ${result.measurements?.allowedStops.length ? 'The service may stop until the faults end.' : ''}</p>
${listProblems(result).map((text) => html`<p>${text}</p>`)}
${result.measurements && renderMeasurements(result, result.measurements)}
${listCommands(report, result).map(([label, command]) => html`<p>${label}: <code>${command}</code></p>`)}
</section>`;

/** Formats a page that needs no other file and runs no script. */
export function formatHtml(report: Report): string {
  const rows = summarizeTrials(report).map((result) => [
    html`<a href="#${getAnchor(result)}">${result.trial.id}</a>`,
    renderStatus(result, result.verdict),
    ...formatRow(result).slice(2),
    result.trial.title,
  ]);
  return String(html`<!doctype html>
<html lang="en">
<meta charset="utf-8">
<meta name="viewport" content="width=device-width, initial-scale=1">
<meta http-equiv="Content-Security-Policy" content="default-src 'none'; style-src 'unsafe-inline'">
<title>${report.title}</title>
<style>${raw(style)}</style>
<main>
<h1>${report.title}</h1>
<p><strong>${formatTotals(report)}.</strong> The whole plan has ${report.plan.length} trials. The last run began on ${report.startedAt.slice(0, 10)}.</p>
<p>${report.hardware} ${report.image && `The cluster was set up on ${report.image.createdAt.slice(0, 10)}, and report.json lists its packages.`}</p>
${report.error && html`<p><b class="error">${report.error}</b></p>`}
${renderTable([...tableHead, 'Fault'], rows)}
<p>The table gives the longest outage of each trial, on any connection, and the share of requests that failed.
"stopped" means that the outage lasted as long as
the fault. In a timeline, a thin green line marks answered requests, and a red bar marks an outage.</p>
${report.results.map((result) => renderTrial(report, result))}
</main>
</html>
`);
}
