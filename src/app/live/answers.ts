import type { ClusterState, MachineState } from '../../cluster/state.ts';
import { judge } from '../../course/checks/index.ts';
import type { Machine } from '../../lab/machine.ts';
import type { Look } from './now.ts';

/**
 * Whether a check of the look's task would have another outcome with the answers in `asked` (ObserveOptions.answersOnly). Not whether
 * an answer is another: many tell the time.
 */
export function turnsACheck(
  { state, task }: Look,
  asked: ClusterState,
  machines: readonly Machine[],
): boolean {
  const answered = Object.values(state.machines).map((machine): [string, MachineState] => {
    const now = asked.machines[machine.name];
    const isBoth = machine.reachable && now?.reachable === true;
    return [machine.name, isBoth ? { ...machine, answers: now.answers } : machine];
  });
  const after = { ...state, machines: Object.fromEntries(answered) };
  return (task?.checks ?? []).some(
    (check) => judge(check, state, machines).passed !== judge(check, after, machines).passed,
  );
}
