import { messages } from '../../app/live/messages.ts';
import { formatScriptBlock } from '../../course/text/render-html.ts';
import type { Actions } from '../protocol.ts';
import { ConfirmButton } from './confirm-dialog.tsx';
import { Prose } from './prose.tsx';

/** Renders the button that reveals a task's solution. The user is asked to confirm first. */
export const SolutionButton = ({ onShow }: { onShow: () => void }) => (
  <ConfirmButton
    label={messages.solution}
    title={messages.confirmSolution}
    choices={[{ label: messages.showSolution, onSelect: onShow }]}
  >
    <p>{messages.confirmSolutionDetail}</p>
  </ConfirmButton>
);

/** Shows the commands that solve a task, and says on which VM to run them. */
export const SolutionText = ({ solution }: Actions['solution']['response']) => (
  <section class="solution">
    <h3>{messages.solution}</h3>
    {solution.map(({ on, run: script }) => (
      <div key={`${on} ${script}`}>
        <p>{messages.runAsRoot(on)}</p>
        <Prose markdown={formatScriptBlock(script)} />
      </div>
    ))}
  </section>
);
