/** Lets a load generator read and prepare the data of the simulated SQL servers, outside the simulation. */

export type DatabaseRow = Readonly<Record<string, unknown>>;

export interface ReadableDatabase {
  /** The name of the service, which resolves to its primary. */
  readonly host: string;
  readonly name: string;
  /**
   * Runs one read-only statement as a superuser, without virtual time or trace events. Returns undefined if the server
   * is down, a lock blocks the statement, or the server rejects it.
   */
  readonly query: (sql: string, values?: readonly unknown[]) => readonly DatabaseRow[] | undefined;
  /** Like `query`, for a statement that may write, and whose rows are JSON objects. `seed`, from 0 to 1, decides its random values. */
  readonly execute: (sql: string, seed: number) => DatabaseRow[] | undefined;
}

/** Returns the databases that a server has at present. */
type ListDatabases = () => readonly ReadableDatabase[];

const servers = new WeakMap<object, readonly ListDatabases[]>();

export function addDatabaseServer(world: object, list: ListDatabases): void {
  servers.set(world, [...(servers.get(world) ?? []), list]);
}

/** Returns the databases of the servers that are running, including those that programs have created. */
export const databasesIn = (world: object): readonly ReadableDatabase[] =>
  (servers.get(world) ?? []).flatMap((list) => list());
