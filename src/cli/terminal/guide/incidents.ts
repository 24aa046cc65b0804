import type { IncidentActions } from '../../../app/actions/incident-actions.ts';
import type { LabActions } from '../../../app/actions/lab-actions.ts';
import type { AttemptView } from '../../../app/incidents/views.ts';
import { messages } from '../../../app/live/messages.ts';
import { printBlock, printParagraphs } from '../print.ts';
import { confirm } from '../prompt.ts';
import { renderIncidentHints, renderIncidentResult, renderTicket } from '../render/incident.ts';
import { detectStyle } from '../style.ts';
import { runWithProgress, tryAction } from './actions.ts';
import {
  type IncidentChoice,
  promptIncidentMenu,
  promptLevel,
  promptMachine,
  promptTicket,
} from './menus.ts';
import type { GuideOptions } from './options.ts';

/** The incidents of a lab, and the actions on that lab's VMs. */
export interface IncidentContext {
  readonly incidents: Omit<IncidentActions, 'exams'>;
  readonly lab: Pick<LabActions, 'getLabStatus' | 'bringUp' | 'openShell' | 'shutDown'>;
  readonly options: GuideOptions;
}

/**
 * Repeats the incident menu until the learner leaves it. Errors are printed, and do not end the
 * menu.
 * @param exit Whether leaving the menu returns to the course or ends halab.
 * @throws Interrupted on Ctrl-C.
 */
export async function runIncidentMenu(
  context: IncidentContext,
  exit: 'back' | 'quit',
): Promise<void> {
  const readAttempt = () => tryAction(() => context.incidents.readAttempt());
  let attempt = await readAttempt();
  if (attempt?.result === null) printAttempt(attempt);
  else printParagraphs('', messages.incidents.intro);
  for (;;) {
    const choice = await promptIncidentMenu(attempt, exit);
    if (choice === 'leave') break;
    await tryAction(() => handlers[choice](context));
    attempt = await readAttempt();
  }
  if (attempt !== null && (await confirm("Shut down the incident's machines?", false)))
    await tryAction(() => runWithProgress(context.lab.shutDown));
}

const handlers: Record<IncidentChoice, (context: IncidentContext) => Promise<void>> = {
  start: startIncident,
  check: checkRepair,
  read: async ({ incidents }) => printAttempt(await incidents.readAttempt()),
  up: ({ lab }) => runWithProgress(lab.bringUp),
  async hint({ incidents }) {
    printBlock(renderIncidentHints(await incidents.revealHint(), detectStyle(process.stdout)));
  },
  async shell({ lab }) {
    const status = await lab.getLabStatus();
    if (status.state === 'none') return;
    const machine = await promptMachine(status.machines);
    printParagraphs('', `Opening a shell on ${machine}. To return to the menu, type: exit`, '');
    await lab.openShell(machine);
  },
  async 'give-up'({ incidents }) {
    if (await confirm(messages.incidents.confirmGiveUp, false))
      printAttempt(await incidents.giveUp());
  },
};

async function startIncident({ incidents }: IncidentContext): Promise<void> {
  const tickets = await incidents.listTickets();
  const ticket = await promptTicket(tickets);
  if (ticket === null) return;
  const request = ticket === 'any' ? {} : { name: ticket.name, course: ticket.course };
  const level = await promptLevel(ticket === 'any' ? tickets : [ticket]);
  const question = incidents.getDiscardQuestion();
  if (question !== null && !(await confirm(question, false))) return;
  printAttempt(
    await runWithProgress((emit, signal) => incidents.start({ ...request, level }, emit, signal)),
  );
}

async function checkRepair({ incidents, options }: IncidentContext): Promise<void> {
  const check = (mayDisturb: boolean) =>
    runWithProgress((emit, signal) => incidents.check(mayDisturb, emit, signal));
  let result = await check(false);
  if (result.status === 'unconfirmed') {
    printParagraphs('', result.message);
    if (!options.yes && !(await confirm(messages.incidents.confirmTests))) return;
    result = await check(true);
  }
  if (result.status === 'passed') {
    printAttempt(await incidents.readAttempt());
    printParagraphs('', messages.incidents.results.passed);
  } else if (result.status !== 'unconfirmed')
    printParagraphs('', `${messages.incidents.results[result.status]} ${result.message}`);
}

/** Prints the ticket and the hints of an open attempt, or the debrief of a finished one. */
function printAttempt(attempt: AttemptView | null): void {
  if (attempt === null) return;
  const style = detectStyle(process.stdout);
  if (attempt.result !== null) {
    printBlock(renderIncidentResult(attempt.result, style));
    return;
  }
  printBlock(renderTicket(attempt, style));
  if (attempt.hints.length > 0) printBlock(renderIncidentHints(attempt, style));
}
