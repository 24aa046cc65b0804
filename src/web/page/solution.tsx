import { messages } from '../../app/live/messages.ts';
import type { Flavour } from '../../course/model/flavours.ts';
import { formatScriptBlock } from '../../course/text/render-html.ts';
import type { Actions, ErrorView, TaskView } from '../protocol.ts';
import { ConfirmButton } from './confirm-dialog.tsx';
import { ErrorPanel } from './error-panel.tsx';
import { Prose } from './prose.tsx';

interface SolutionProps {
  readonly task: TaskView;
  readonly onShow: (flavour: Flavour) => void;
}

/**
 * Renders the button that reveals a task's solution. The user is asked to confirm first. If the
 * task has different solutions for pcs and crmsh, the user also chooses one of those tools.
 */
export function SolutionButton({ task, onShow }: SolutionProps) {
  const choices = task.flavours.map((flavour) => ({
    label: task.flavours.length === 1 ? messages.showSolution : messages.withFlavour(flavour),
    onSelect: () => onShow(flavour),
  }));
  return (
    <ConfirmButton label={messages.solution} title={messages.confirmSolution} choices={choices}>
      <p>{messages.confirmSolutionDetail}</p>
    </ConfirmButton>
  );
}

interface SolutionTextProps extends SolutionProps {
  readonly response: Actions['solution']['response'] | null;
  readonly error: ErrorView | null;
}

/**
 * Shows the commands that solve a task, and says on which VM to run them. If the task has different
 * solutions for pcs and crmsh, buttons let the user switch between the two solutions.
 */
export function SolutionText({ task, onShow, response, error }: SolutionTextProps) {
  if (error !== null) return <ErrorPanel error={error} isBusy={false} />;
  if (response === null) return null;
  return (
    <section class="solution">
      <h3>
        {messages.solution}
        {task.flavours.length > 1 &&
          task.flavours.map((flavour) => (
            <button key={flavour} type="button" class="link-button" onClick={() => onShow(flavour)}>
              {messages.withFlavour(flavour)}
            </button>
          ))}
      </h3>
      {response.solution.map(({ on, run: script }) => (
        <div key={`${on} ${script}`}>
          <p>{messages.runAsRoot(on)}</p>
          <Prose markdown={formatScriptBlock(script)} />
        </div>
      ))}
    </section>
  );
}
