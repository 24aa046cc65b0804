import { useState } from 'preact/hooks';
import { examMessages } from '../../app/exams/messages.ts';
import type { ReachedPart } from '../../app/exams/submitted-work.ts';
import { type Flavour, flavours } from '../../course/model/flavours.ts';
import { useAction } from './actions.ts';
import { ConfirmButton } from './confirm-dialog.tsx';
import { ErrorPanel } from './error-panel.tsx';
import { Prose } from './prose.tsx';

interface ExamReviewProps {
  readonly parts: readonly ReachedPart[];
  readonly isBusy: boolean;
}

/** Offers the model answer and the submitted VMs of each part that the learner has reached. */
export function ExamReview({ parts, isBusy }: ExamReviewProps) {
  const answer = useAction('exam-answer');
  const inspect = useAction('exam-inspect');
  const [shown, setShown] = useState<{ part: number; flavour: Flavour } | null>(null);
  const isShown = (part: number, flavour: Flavour): boolean =>
    shown?.part === part && shown.flavour === flavour;
  const toggleAnswer = (part: number, flavour: Flavour): void => {
    if (answer.isBusy) return;
    const request = isShown(part, flavour) ? null : { part, flavour };
    setShown(request);
    if (request !== null) void answer.run(request);
  };
  const text = examMessages;
  return (
    <section>
      <h2>{text.reviewTitle}</h2>
      <div aria-live="polite">
        {inspect.response !== null && <p class="note">{text.inspecting(inspect.response.part)}</p>}
      </div>
      {inspect.error !== null && (
        <ErrorPanel error={inspect.error} isBusy={isBusy} offersStart={false} />
      )}
      {parts.map(({ part, title, canInspect }) => (
        <section key={part} aria-label={text.partTitle(part, title)}>
          <h3>{text.partTitle(part, title)}</h3>
          <div class="buttons">
            {flavours.map((flavour) => (
              <button
                key={flavour}
                type="button"
                aria-expanded={isShown(part, flavour)}
                onClick={() => toggleAnswer(part, flavour)}
              >
                {text.answer(flavour)}
              </button>
            ))}
            {canInspect && (
              <ConfirmButton
                label={text.inspect}
                isDisabled={isBusy}
                title={text.confirmInspect(part)}
                choices={[
                  { label: text.confirmInspectButton, onSelect: () => inspect.run({ part }) },
                ]}
              >
                <p>{text.confirmInspectDetail}</p>
              </ConfirmButton>
            )}
          </div>
          {shown?.part === part && answer.error !== null && (
            <ErrorPanel error={answer.error} isBusy={isBusy} offersStart={false} />
          )}
          {shown?.part === part && answer.response !== null && (
            <Prose markdown={answer.response.markdown} />
          )}
        </section>
      ))}
    </section>
  );
}
