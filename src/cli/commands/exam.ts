import { mkdirSync, writeFileSync } from 'node:fs';
import { dirname } from 'node:path';
import { assertNoOpenExam } from '../../app/attempts/attempt-file.ts';
import { getDiscardQuestion } from '../../app/attempts/discard-question.ts';
import type { ExamAttempt } from '../../app/attempts/exam-attempt.ts';
import {
  chooseExam,
  type ExamRequest,
  giveUpExam,
  readExamAttempt,
  readOpenExamAttempt,
  startExam,
  submitPart,
} from '../../app/exams/exams.ts';
import { examMessages } from '../../app/exams/messages.ts';
import { renderReportPage } from '../../app/exams/report-page.ts';
import { assertCanInspect, inspectPart, loadModelAnswer } from '../../app/exams/review.ts';
import {
  buildExamView,
  buildOpenExamView,
  type ExamView,
  listExams,
} from '../../app/exams/views.ts';
import { examCommand, getIncidentLabName } from '../../app/lab/incident-lab.ts';
import type { Flavour } from '../../course/model/flavours.ts';
import { formatLoginCommand, readLabOrStub } from '../../lab/state/lab.ts';
import { usageError } from '../../util/errors.ts';
import { printNotesToStderr } from '../../util/events.ts';
import { halabCommand } from '../../util/halab-command.ts';
import { type GlobalOptions, getLabName, print, printJson } from '../context.ts';
import { createInterruptSignal } from '../interrupt.ts';
import { requireConsent } from '../require-consent.ts';
import { renderMarkdown } from '../terminal/markdown.ts';
import { printParagraphs } from '../terminal/print.ts';
import { renderExamReport, renderExams, renderOpenExam } from '../terminal/render/exam.ts';
import { detectStyle } from '../terminal/style.ts';
import { withProgress } from '../with-progress.ts';

type JsonOption = { readonly json: boolean };

const getLab = (global: GlobalOptions): string => getIncidentLabName(getLabName(global));

export async function runExamListCommand(
  global: GlobalOptions,
  { json }: JsonOption,
): Promise<void> {
  const labName = getLab(global);
  const exams = await listExams(labName);
  if (json) printJson(exams);
  else {
    print(renderExams(exams, detectStyle(process.stdout)));
    print(`\nTo start one: ${examCommand(labName, 'start [EXAM]')}`);
  }
}

export async function runExamStartCommand(
  global: GlobalOptions,
  name: string | undefined,
  { json, ...request }: Omit<ExamRequest, 'name'> & JsonOption,
): Promise<void> {
  const labName = getLab(global);
  assertNoOpenExam(labName, printNotesToStderr);
  const choice = await chooseExam(labName, { ...request, name });
  const { exam, seed } = choice;
  const question = getDiscardQuestion(labName, printNotesToStderr);
  if (question !== null)
    await requireConsent(
      global,
      question,
      examCommand(labName, `start ${exam.id} --course ${exam.course} --seed ${seed} --yes`),
    );
  const signal = createInterruptSignal();
  const attempt = await withProgress({ labName, json }, (emit) =>
    startExam(labName, choice, { emit, signal, installMissing: global.yes }),
  );
  return printExam(labName, attempt, json);
}

export async function runExamStatusCommand(
  global: GlobalOptions,
  { json }: JsonOption,
): Promise<void> {
  const labName = getLab(global);
  return printExam(labName, readExamAttempt(labName, printNotesToStderr), json);
}

export async function runExamSubmitCommand(
  global: GlobalOptions,
  { json }: JsonOption,
): Promise<void> {
  const labName = getLab(global);
  const view = await buildOpenExamView(labName, readOpenExamAttempt(labName, printNotesToStderr));
  if (view.phase === 'working')
    await requireConsent(
      global,
      `${examMessages.confirmSubmit(view)} ${examMessages.confirmSubmitDetail}`,
      examCommand(labName, 'submit --yes'),
    );
  const signal = createInterruptSignal();
  const attempt = await withProgress({ labName, json }, (emit) =>
    submitPart(labName, view.part, { emit, signal, installMissing: global.yes }),
  );
  return printExam(labName, attempt, json);
}

export async function runExamGiveUpCommand(
  global: GlobalOptions,
  { json }: JsonOption,
): Promise<void> {
  const labName = getLab(global);
  readOpenExamAttempt(labName, printNotesToStderr);
  await requireConsent(
    global,
    `${examMessages.confirmGiveUp} ${examMessages.confirmGiveUpDetail}`,
    examCommand(labName, 'give-up --yes'),
  );
  return printExam(labName, await giveUpExam(labName, printNotesToStderr), json);
}

export async function runExamReportCommand(
  global: GlobalOptions,
  { json, html }: JsonOption & { readonly html?: string },
): Promise<void> {
  const labName = getLab(global);
  const view = await buildExamView(labName, readExamAttempt(labName, printNotesToStderr));
  if (view.phase !== 'finished')
    throw usageError(
      'There is no report until the exam is over.',
      `Continue the exam: ${examCommand(labName, 'status')}`,
    );
  if (html !== undefined) {
    mkdirSync(dirname(html), { recursive: true });
    writeFileSync(html, renderReportPage(view.report));
    print(`Wrote ${html}. Open it in a browser to print it.`);
  } else if (json) printJson(view.report);
  else printView(labName, view);
}

export async function runExamAnswerCommand(
  global: GlobalOptions,
  part: number,
  { flavour = 'pcs' }: { readonly flavour?: Flavour },
): Promise<void> {
  const answer = await loadModelAnswer(getLab(global), { part, flavour }, printNotesToStderr);
  print(
    renderMarkdown(`## Model answer for part ${part}\n\n${answer}`, detectStyle(process.stdout)),
  );
}

export async function runExamInspectCommand(global: GlobalOptions, part: number): Promise<void> {
  const labName = getLab(global);
  assertCanInspect(labName, part, printNotesToStderr);
  await requireConsent(
    global,
    `${examMessages.confirmInspect(part)} ${examMessages.confirmInspectDetail}`,
    examCommand(labName, `inspect ${part} --yes`),
  );
  const signal = createInterruptSignal();
  await withProgress({ labName }, (emit) =>
    inspectPart(labName, part, { emit, signal, installMissing: false }),
  );
  printParagraphs(examMessages.inspecting(part));
  print(`To log in:            ${formatLoginCommand(readLabOrStub(labName))}`);
  print(`For the model answer: ${examCommand(labName, `answer ${part}`)}`);
}

async function printExam(labName: string, attempt: ExamAttempt, json: boolean): Promise<void> {
  const view = await buildExamView(labName, attempt);
  if (json) printJson(view);
  else printView(labName, view);
}

/** Prints the tasks of an open exam, or the report of a finished one, with the next steps. */
function printView(labName: string, view: ExamView): void {
  const style = detectStyle(process.stdout);
  if (view.phase === 'finished') {
    print(`\n${renderExamReport(view.report, style)}\n`);
    for (const { part, title, canInspect } of view.reachedParts) {
      print(style.bold(examMessages.partTitle(part, title)));
      if (canInspect) print(`To inspect your VMs:  ${examCommand(labName, `inspect ${part}`)}`);
      print(`For the model answer: ${examCommand(labName, `answer ${part}`)}\n`);
    }
    print(`For a printable page: ${examCommand(labName, 'report --html report.html')}`);
    print(`To repeat this exam:  ${examCommand(labName, `start ${view.report.startArgs}`)}`);
    print(`To shut down its VMs: ${halabCommand(labName, 'down')}`);
    return;
  }
  print(`\n${renderOpenExam(view, Date.now(), style)}\n`);
  if (view.phase === 'submitted') {
    printParagraphs(examMessages.submitted);
    print(`To continue after an interruption: ${examCommand(labName, 'submit')}`);
    return;
  }
  print(`To log in:            ${formatLoginCommand(readLabOrStub(labName))}`);
  print(`To see the time left: ${examCommand(labName, 'status')}`);
  print(`To submit this part:  ${examCommand(labName, 'submit')}`);
}
