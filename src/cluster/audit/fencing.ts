import { type Switching, switchedInWords } from '../../lab/providers/provider.ts';

/** Harm for which a cluster may fence some of its nodes, each once. Times are milliseconds since the epoch, by this computer's clock. */
export interface Cause {
  readonly nodes: readonly string[];
  readonly from: number;
  readonly until: number;
}

/** What the power switch did without a cause, a sentence each; [] when all is explained. */
export function unexplainedFencing(switchings: readonly Switching[], cause: Cause): string[] {
  const shots = switchings.filter(({ did }) => did !== 'on');
  const isCaused = ({ machine, at }: Switching): boolean =>
    cause.nodes.includes(machine) && cause.from <= Date.parse(at) && Date.parse(at) <= cause.until;
  const firstAt = (machine: string): Switching | undefined =>
    shots.find((shot) => shot.machine === machine && isCaused(shot));
  return shots
    .filter((shot) => shot !== firstAt(shot.machine))
    .map((shot) => `Nothing explains why ${switchedInWords(shot)} at ${shot.at}.`);
}
