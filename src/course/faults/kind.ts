import type { ClusterState } from '../../cluster/state.ts';
import type { Lab } from '../../lab/lab.ts';
import type { Shell } from '../../lab/machine.ts';
import type { Provider } from '../../lab/providers/provider.ts';
import type { CheckSpec } from '../checks/index.ts';

/** What a fault was told, by the parameter's name: a unit, an agent, a script. */
export type Parameters = Readonly<Record<string, string>>;

/**
 * What a fault can announce. moved: another node runs what the machine ran. outlived: the machine has had another node fenced,
 * and goes on. rejoined: the machine is a member again, with
 * all that ran. noticed: a monitor found that the service was gone, and the cluster runs it again. unharmed: nothing was
 * lost, for a while. diskless: DRBD does without the disk, and all that ran runs.
 */
export type Foreseen = 'moved' | 'outlived' | 'rejoined' | 'noticed' | 'unharmed' | 'diskless';

/** A lab as faults work on it. */
export interface LabAtHand {
  readonly lab: Lab;
  readonly provider: Provider;
  readonly shell: Shell;
  observe(options?: {
    readonly checks?: readonly CheckSpec[];
    readonly fencing?: boolean;
  }): Promise<ClusterState>;
}

/** What a fault is and may use, when it begins and when it is undone. */
export interface FaultAtWork {
  readonly machine: string;
  readonly parameters: Parameters;
  /** Seconds after which it ends by itself; null: it stands until it is undone. */
  readonly lasts: number | null;
  /** Units of the cluster that ran on the machine before. */
  readonly units: readonly string[];
  /** Device of the cluster network inside the machine. */
  readonly device: string;
  /** What the hypervisor can do. */
  readonly power: Pick<Provider, 'prepare' | 'start' | 'powerOff' | 'pause' | 'plug'>;
  readonly shell: Shell;
  observe(): Promise<ClusterState>;
  /**
   * Waits until the machine answers, `undo` (a script) has run on it and the units have started; see waitUntilBack.
   * @throws HalabError when that does not happen.
   */
  back(units: readonly string[], undo?: string): Promise<void>;
}

/** A kind of fault. One file in kinds/ each, and a line in its list. */
export interface FaultKind {
  /** What is typed, and what stands in the lab's record. */
  readonly name: string;
  /** What happens, in a sentence. */
  readonly does: string;
  /** What to expect of the cluster, and what to look at. */
  readonly expect: string;
  /** What it must or may be told by who begins it; none unless given. */
  readonly parameters?: Readonly<Record<string, Parameter>>;
  /** Only a lesson's drill has it: a learner does that by hand. */
  readonly onlyDrills?: true;
  /** What the hypervisor must be able to do besides turning machines on and off. */
  readonly needs?: 'unplug';
  /** Seconds after which it ends by itself, also when halab is gone by then; null: it stands until it is undone. */
  readonly lasts: number | null;
  /** Whether the machine ends it itself, when it lasts for a time; otherwise a process on this computer does. */
  readonly endsInside?: true;
  /** What is broken, in a drill's sentences: while it is done, and afterwards. */
  readonly words?: (machine: string, parameters: Parameters) => { doing: string; done: string };
  /**
   * Looks whether it applies, and finds what else it must know.
   * @returns the parameters that are to be recorded.
   * @throws HalabError (exit 2) when it would change nothing.
   */
  readonly prepare?: (
    seen: { readonly machine: string; readonly state: ClusterState; readonly shell: Shell },
    parameters: Parameters,
  ) => Promise<Parameters>;
  /** Breaks it. It is on record by then. @throws HalabError when that does not work. */
  readonly begin: (fault: FaultAtWork) => Promise<void>;
  /** Puts it back; does no harm when there is nothing to put back. @throws HalabError when that does not work. */
  readonly undo: (fault: FaultAtWork) => Promise<void>;
  /** What must come true once it has hit, the likeliest first; []: nothing that shows by itself. */
  readonly foresees: readonly Foreseen[];
}

export interface Parameter {
  /** What it is, for who writes a lesson or types it. */
  readonly is: string;
  readonly optional?: true;
}
