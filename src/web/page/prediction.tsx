import type { Comparison } from '../../app/drills/predictions.ts';
import { messages } from '../../app/live/messages.ts';
import type { Question } from '../../course/model/lesson.ts';
import { StatusIcon } from './status-icon.tsx';
import { VERDICT_ICONS } from './verdicts.tsx';

interface PredictionFormProps {
  /** The name of the radio group, which must be unique on the page. */
  readonly name: string;
  readonly question: Question;
  readonly prediction: string | null;
  readonly isDisabled: boolean;
  readonly onChange: (prediction: string) => void;
}

/** Asks a drill's question. The learner may leave it unanswered. */
export const PredictionForm = ({
  name,
  question,
  prediction,
  isDisabled,
  onChange,
}: PredictionFormProps) => (
  <fieldset class="prediction" disabled={isDisabled}>
    <legend>{messages.prediction.title(question.text)}</legend>
    {question.choices.map((choice) => (
      <label key={choice}>
        <input
          type="radio"
          name={name}
          checked={choice === prediction}
          onChange={() => onChange(choice)}
        />{' '}
        {choice}
      </label>
    ))}
  </fieldset>
);

/** Shows the learner's prediction above the answer. */
export const PredictionResult = ({ question, predicted, observed, status }: Comparison) => (
  <div class="prediction">
    <strong>{question}</strong>
    <span>
      <StatusIcon name={VERDICT_ICONS[status]} /> {messages.prediction.predicted}: {predicted}
    </span>
    <span>
      {messages.prediction.observed}: {observed}
    </span>
  </div>
);
