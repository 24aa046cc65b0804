import { comparePrediction } from '../../app/drills/predictions.ts';
import type { DrillResult } from '../../app/drills/run.ts';
import { messages } from '../../app/live/messages.ts';
import type { Drill } from '../../course/model/lesson.ts';
import { stripControlChars } from '../../util/sanitize.ts';
import { printParagraphs } from './print.ts';
import { choose } from './prompt.ts';
import { getStdoutStyle } from './render/text.ts';
import { renderStatusSymbol } from './render/verdicts.ts';
import { wrap } from './style.ts';

/**
 * Asks a drill's question. Returns the learner's choice, or null if they make no prediction.
 * @throws Interrupted on Ctrl-C or Ctrl-D.
 */
export async function promptPrediction({ question }: Drill): Promise<string | null> {
  if (question === undefined) return null;
  // A prompt's own message would not be wrapped at word boundaries.
  printParagraphs('', stripControlChars(question.text));
  const choices = question.choices.map((value, index) => ({
    key: String(index + 1),
    name: stripControlChars(value),
    value,
  }));
  const choice = await choose({
    message: 'Your prediction?',
    choices: [...choices, { key: 's', name: 'Skip', value: '' }],
    default: '',
  });
  return choice || null;
}

/** Renders the learner's prediction above the answer. The list is empty without a prediction. */
export function renderPrediction(
  { question }: Drill,
  prediction: string | null,
  { passed }: DrillResult,
): string[] {
  if (question === undefined || prediction === null) return [];
  const style = getStdoutStyle();
  const { predicted, observed, status } = comparePrediction(question, prediction, passed);
  const renderRow = (label: string, text: string): string =>
    wrap(stripControlChars(text), style.width, `  ${label}:`.padEnd(17), ' '.repeat(17));
  const title = style.bold(`Your prediction: ${stripControlChars(question.text)}`);
  const rows = [
    wrap(title, style.width, `${renderStatusSymbol(status, style)} `, '  '),
    renderRow(messages.prediction.predicted, predicted),
    renderRow(messages.prediction.observed, observed),
  ];
  return [rows.join('\n')];
}
