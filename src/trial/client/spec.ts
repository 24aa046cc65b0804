/** Whether a client connects for each request, or keeps its connection until a request fails. */
export type Connection = 'new' | 'long-lived';

/** The kinds of request. "write" is a shell command. */
export const clientKinds = ['ping', 'http', 'nfs', 'postgresql', 'write'] as const;

/** The requests with which a scenario, a drill or an incident measures a service. */
export interface ClientSpec {
  readonly kind: (typeof clientKinds)[number];
  /** The address, URL, NFS export, libpq connection string or command. */
  readonly target: string;
  /** The client sends a separate series of requests for each of these. */
  readonly connections: readonly Connection[];
  /** The time between two requests of one series. */
  readonly pauseSeconds: number;
  /** A request that takes longer than this counts as an outage, even if it succeeds. */
  readonly lateSeconds: number;
  /** A command that prints all stored records, one per line. */
  readonly read?: string | undefined;
  /** The values of `$server`. A connection moves to the next one when a request fails. */
  readonly servers?: readonly string[] | undefined;
  /** A command that opens a connection for the command in `target`, also after each failure. */
  readonly connect?: string | undefined;
  /** The time after which a command is killed and counts as failed. The default is no limit. */
  readonly timeoutSeconds?: number | undefined;
  /** The method and the body of an HTTP request. The default is GET, or POST with a body. */
  readonly method?: string | undefined;
  readonly body?: string | undefined;
  /** A text that an HTTP response must contain. */
  readonly contains?: string | undefined;
  readonly mountOptions?: string | undefined;
}

/** Returns whether a client stores records that halab can read back. */
export const storesRecords = ({ kind, read }: ClientSpec): boolean =>
  read !== undefined || kind === 'nfs' || kind === 'postgresql';

/** Returns whether a request or a command refers to `$server`. */
export const usesServer = (text: string): boolean => /\$\{?server\b/.test(text);

/** Lists the servers from which the records are read back. "" stands for a single read. */
export const listReadServers = ({ read, target, servers }: ClientSpec): readonly string[] =>
  servers && usesServer(read ?? target) ? servers : [''];
