export interface SeatIdentity {
  /** A number from 1 that no other seat of the classroom has at the same time. */
  readonly number: number;
  /** The pre-shared key of the seat's TLS connections. */
  readonly key: string;
}

export interface SeatAddress {
  readonly host: string;
  readonly port: number;
}

/**
 * Runs `halab classroom seat` for each seat, with storage that outlives the process. Each method
 * can be repeated, also by a restarted hub. The hub never calls two of them for one seat at once.
 */
export interface Spawner {
  /**
   * Starts a seat unless it is running. The hub calls this every second while it is not connected.
   * @returns Where the seat listens or soon will, or a sentence that says why it does not run.
   */
  start(seat: SeatIdentity): Promise<SeatAddress | { readonly problem: string }>;
  /** Sends the seat SIGTERM, on which it saves its VMs and exits. Keeps its storage. */
  stop(seat: SeatIdentity): Promise<void>;
  /** Ends a seat's process even if it hangs, and keeps its work. `start` then runs a new one. */
  restart(seat: SeatIdentity): Promise<void>;
  /** Lists the numbers of all seats that have storage, even if the hub does not know them. */
  list(): Promise<number[]>;
  /** Ends the seat, and deletes its storage. */
  remove(seat: SeatIdentity): Promise<void>;
}

/** The time that a seat gets to save its VMs after SIGTERM. */
export const STOP_TIMEOUT_SECONDS = 300;
