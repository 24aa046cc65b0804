import { useState } from 'preact/hooks';
import { text } from '../../app/live/text.ts';
import type { Flavour } from '../../course/flavours.ts';
import type { Deeds, ErrorView, TaskView } from '../protocol.ts';
import { Question } from './question.tsx';
import { Trouble } from './trouble.tsx';

interface SolutionProps {
  readonly task: TaskView;
  readonly onShow: (flavour: Flavour) => void;
}

/** The way to a task's solution; it is asked whether it is really wanted, and for which tool. */
export function SolutionButton({ task, onShow }: SolutionProps) {
  const [isAsked, setAsked] = useState(false);
  const answers = task.flavours.map((flavour) => ({
    label: task.flavours.length === 1 ? text.showIt : text.with(flavour),
    act: () => onShow(flavour),
  }));
  return (
    <>
      <button type="button" onClick={() => setAsked(true)}>
        {text.solution}
      </button>
      {isAsked && (
        <Question title={text.askSolution} answers={answers} onClose={() => setAsked(false)}>
          <p>{text.askSolutionWhy}</p>
        </Question>
      )}
    </>
  );
}

interface SolutionTextProps extends SolutionProps {
  readonly answer: Deeds['solution']['answers'] | null;
  readonly error: ErrorView | null;
}

/** What to type, and where; once it was asked for, that for the other tool as well. */
export function SolutionText({ task, onShow, answer, error }: SolutionTextProps) {
  if (error !== null) return <Trouble error={error} isBusy={false} />;
  if (answer === null) return null;
  return (
    <section class="solution">
      <h3>
        {text.solution}
        {task.flavours.length > 1 &&
          task.flavours.map((flavour) => (
            <button key={flavour} type="button" class="quiet" onClick={() => onShow(flavour)}>
              {text.with(flavour)}
            </button>
          ))}
      </h3>
      {answer.solution.map(({ on, run: script }) => (
        <div key={`${on} ${script}`} class="prose">
          <p>{text.asRoot(on)}</p>
          {/* biome-ignore lint/a11y/noNoninteractiveTabindex: it can be scrolled. */}
          <pre tabIndex={0}>{script.trimEnd()}</pre>
        </div>
      ))}
    </section>
  );
}
