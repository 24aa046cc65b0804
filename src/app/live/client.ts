import { isAllRead } from '../../cluster/settling.ts';
import type { ClusterState } from '../../cluster/state.ts';
import { reachable, type Scene } from '../../course/checks/select.ts';
import type { Lab } from '../../lab/lab.ts';
import type { Shell } from '../../lab/machine.ts';
import { pinging, pingSampleIn } from '../drills/outage.ts';
import { holdersOf } from './cluster.ts';
import type { LabNow, Seen } from './now.ts';
import { withGap, withSample } from './samples.ts';

/** A machine of the lab that asks the virtual address for an answer, once a second, and what has come of that. */
export class Client {
  /** null: nobody has asked, or the address is not in use. */
  row: Seen['client'];
  private readonly lab: Lab;
  /** The last look; null while the address is not in use. */
  private scene: Scene | null = null;

  /** `before`: what came of it until now, by the picture of another observer. */
  constructor(lab: Lab, before: LabNow['client']) {
    this.lab = lab;
    this.row = before && {
      from: before.from,
      // No answer that comes now is one to any of these.
      samples: before.marks.map((mark) => ({ sequence: -1, mark })),
    };
  }

  /** Takes a look at the machines in. */
  see(state: ClusterState): void {
    const scene = { state, machines: this.lab.machines };
    // A look into a failover may lack a node's view. The client goes on asking then: this is the silence that it is there for.
    const mayBe = this.scene !== null && !isAllRead(state);
    this.scene = mayBe || isInUse(this.lab.variables.vip, scene) ? scene : null;
    if (this.scene === null) this.row = null;
  }

  /** The last of the machines that are heard which has not got the address; null: none, or it is not in use. */
  whoAsks(heard: readonly string[]): string | null {
    const { scene } = this;
    if (scene === null) return null;
    const holders = holdersOf(this.lab.variables.vip, scene).map(({ machine }) => machine);
    // One that was not seen may have it by now; who asks already goes on.
    const isKnown = (name: string): boolean =>
      scene.state.machines[name]?.reachable === true || name === this.row?.from;
    return heard.findLast((name) => isKnown(name) && !holders.includes(name)) ?? null;
  }

  /** Lets that machine ask until it is gone, or it is another's turn among those that are heard by then. */
  async ask(
    shell: Shell,
    from: string,
    { heard, onChange, signal }: { heard(): string[]; onChange(): void; signal: AbortSignal },
  ): Promise<void> {
    const relieved = new AbortController();
    await shell.runAsRoot(from, `exec ${pinging(this.lab.variables.vip, 1)}`, {
      onLine: (line) => {
        const sample = pingSampleIn(line);
        if (this.whoAsks(heard()) !== from) relieved.abort();
        else if (sample !== null)
          this.row = { from, samples: withSample(this.row?.samples ?? [], sample) };
        onChange();
      },
      signal: AbortSignal.any([signal, relieved.signal]),
    });
  }

  /** Notes that nobody could ask for a second. */
  miss(): void {
    this.row &&= { ...this.row, samples: withGap(this.row.samples) };
  }
}

/** Whether a machine has the address, or a resource is there for it. */
const isInUse = (ip: string, scene: Scene): boolean =>
  holdersOf(ip, scene).length > 0 ||
  reachable(scene.state).some(({ cib }) =>
    cib?.resources.some(({ parameters }) => parameters.ip?.trim() === ip),
  );
