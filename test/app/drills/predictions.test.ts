import { expect, it } from 'vitest';
import { comparePrediction } from '../../../src/app/drills/predictions.ts';

const question = { text: 'Where?', choices: ['Here', 'There'], answer: 'There' };

it.each([
  ['There', true, 'passed', 'There'],
  ['Here', true, 'failed', 'There'],
  ['There', false, 'unknown', 'Unknown'],
  ['Here', false, 'unknown', 'Unknown'],
])('grades "%s" after a drill with passed=%s as %s', (predicted, hasPassed, status, observed) => {
  expect(comparePrediction(question, predicted, hasPassed)).toMatchObject({ status, observed });
});
