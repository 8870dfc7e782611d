/** Shows a server's idle sessions to the default check for leaks. */

/** A session that waits for its client, and that no timeout will end. */
export interface IdleSession {
  /** The client's machine and port, such as `api-1:33012`. */
  readonly name: string;
  /** In microseconds. */
  readonly idleFor: number;
  /** The last statement of its open transaction, unless that only holds an advisory lock. */
  readonly transaction: string | undefined;
  /** Whether another session waits for one of its locks. */
  readonly isBlocking: boolean;
}

/** The key is the machine on which the server runs. */
export const idleSessions: WeakMap<object, () => readonly IdleSession[]> = new WeakMap();
