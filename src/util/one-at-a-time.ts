/** Does work when all that was handed in before is done. */
export type InTurn = <T>(work: () => Promise<T>) => Promise<T>;

/** Hands out turns: each piece of work begins when the one before it has ended, well or not. */
export function oneAtATime(): InTurn {
  let last: Promise<unknown> = Promise.resolve();
  return (work) => {
    const turn = last.then(work);
    last = turn.catch(() => undefined);
    return turn;
  };
}
