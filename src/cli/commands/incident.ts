import { assertNoOpenExam } from '../../app/attempts/attempt-file.ts';
import { getDiscardQuestion } from '../../app/attempts/discard-question.ts';
import {
  checkRepair,
  chooseIncident,
  FAILOVER_TEST_WARNING,
  giveUp,
  type IncidentAttempt,
  type IncidentRequest,
  loadAttempt,
  loadOpenAttempt,
  revealHint,
  startIncident,
} from '../../app/incidents/attempts.ts';
import { buildAttemptView, listTickets } from '../../app/incidents/views.ts';
import { getIncidentLabName, incidentCommand } from '../../app/lab/incident-lab.ts';
import { formatLoginCommand, readLabOrStub } from '../../lab/state/lab.ts';
import { ExitCode } from '../../util/errors.ts';
import { printNotesToStderr } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, getLabName, print, printJson, printNotice } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { requireConsent } from '../require-consent.ts';
import { printParagraphs } from '../terminal/print.ts';
import {
  renderIncidentHints,
  renderIncidentResult,
  renderTicket,
  renderTickets,
} from '../terminal/render/incident.ts';
import { detectStyle } from '../terminal/style.ts';
import { withProgress } from '../with-progress.ts';

const getLab = (global: GlobalOptions): string => getIncidentLabName(getLabName(global));

export async function runIncidentListCommand(
  global: GlobalOptions,
  { json }: { json: boolean },
): Promise<void> {
  const labName = getLab(global);
  const tickets = await listTickets(labName, printNotesToStderr);
  if (json) printJson(tickets);
  else {
    print(renderTickets(tickets, detectStyle(process.stdout)));
    printParagraphs('', 'One ticket can have several causes. Each cause is one incident.');
    print(`To start one that you have not solved: ${incidentCommand(labName, 'start [NAME]')}`);
  }
}

export async function runIncidentStartCommand(
  global: GlobalOptions,
  name: string | undefined,
  { json, ...request }: Omit<IncidentRequest, 'name'> & { json: boolean },
): Promise<void> {
  const labName = getLab(global);
  assertNoOpenExam(labName, printNotesToStderr);
  const choice = await chooseIncident(labName, { ...request, name }, printNotesToStderr);
  const question = getDiscardQuestion(labName, printNotesToStderr);
  if (question !== null)
    await requireConsent(
      global,
      question,
      incidentCommand(labName, `start ${choice.startArgs} --yes`),
    );
  const signal = createInterruptSignal();
  const started = await withProgress({ labName, json }, (emit) =>
    startIncident(labName, choice, { emit, signal, installMissing: global.yes }),
  );
  printAttempt(started, json);
}

export async function runIncidentShowCommand(
  global: GlobalOptions,
  { json }: { json: boolean },
): Promise<void> {
  printAttempt(await loadAttempt(getLab(global), printNotesToStderr), json);
}

export async function runIncidentHintCommand(global: GlobalOptions): Promise<void> {
  const view = buildAttemptView(await revealHint(getLab(global), printNotesToStderr));
  print(renderIncidentHints(view, detectStyle(process.stdout)));
}

/** Grades the repair. The exit code is 1 if it fails, and 3 if it could not be checked. */
export async function runIncidentCheckCommand(
  global: GlobalOptions,
  { json }: { json: boolean },
): Promise<ExitCode> {
  const labName = getLab(global);
  const signal = createInterruptSignal();
  const confirmTests = async (): Promise<void> => {
    if (!json) printNotice(FAILOVER_TEST_WARNING);
    await requireConsent(
      global,
      'Run the failover tests?',
      incidentCommand(labName, 'check --yes'),
      { defaultAnswer: true },
    );
  };
  const { grade, ...checked } = await withProgress({ labName, json }, (emit) =>
    checkRepair(labName, { emit, signal, confirmTests }),
  );
  if (json) {
    const message = grade.status === 'passed' ? null : grade.message;
    printJson({ status: grade.status, message, ...buildAttemptView(checked) });
  } else if (grade.status === 'passed') printAttempt(checked, false);
  else if (grade.status === 'failed') {
    printParagraphs('', `The incident is not resolved yet. ${grade.message}`);
    print(`For a hint: ${incidentCommand(labName, 'hint')}`);
  } else {
    printParagraphs(
      '',
      `The repair could not be checked, which costs you nothing. ${grade.message}`,
    );
    print(`To see the state of the VMs: ${halabCommand(labName, 'status')}`);
  }
  return { passed: ExitCode.success, failed: ExitCode.failed, unknown: ExitCode.error }[
    grade.status
  ];
}

export async function runIncidentGiveUpCommand(
  global: GlobalOptions,
  { json }: { json: boolean },
): Promise<void> {
  const labName = getLab(global);
  await loadOpenAttempt(labName, printNotesToStderr);
  await requireConsent(
    global,
    'End the incident and show its cause?',
    incidentCommand(labName, 'give-up --yes'),
  );
  printAttempt(await giveUp(labName, printNotesToStderr), json);
}

/** Prints the ticket of an open attempt, or the debrief of a finished one, with the next steps. */
function printAttempt(current: IncidentAttempt, json: boolean): void {
  const view = buildAttemptView(current);
  if (json) {
    printJson(view);
    return;
  }
  const labName = current.lab.state.name;
  const style = detectStyle(process.stdout);
  if (view.result === null) {
    print(`\n${renderTicket(view, style)}\n`);
    if (view.hints.length > 0) print(`${renderIncidentHints(view, style)}\n`);
    print(`To log in:           ${formatLoginCommand(readLabOrStub(labName))}`);
    print(`To check the repair: ${incidentCommand(labName, 'check')}`);
    print(`For a hint:          ${incidentCommand(labName, 'hint')}`);
    return;
  }
  print(`\n${renderIncidentResult(view.result, style)}\n`);
  if (view.result.outcome === 'solved') print(`${style.good('The incident is resolved.')}\n`);
  print(`To start another incident: ${incidentCommand(labName, 'start')}`);
  print(`To repeat this one:        ${incidentCommand(labName, `start ${view.startArgs}`)}`);
  print(`To shut down its VMs:      ${halabCommand(labName, 'down')}`);
}
