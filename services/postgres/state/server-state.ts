/** Saves, compares and restores the tables of all databases of a server within a run. */
import {
  serviceStatesIn,
  UnrestorableState,
  type Change,
  type SavedState,
  type ServiceState,
} from '../../../programs/clients/load/service-state.ts';
import type { ServicePlace } from '../../../programs/hosting/service.ts';
import { ADMIN } from '../cluster/configuration.ts';
import { EngineFailure } from '../engine/failures.ts';
import { errorIn, messagesOf, textRows } from '../engine/wire.ts';
import { DATABASE_NAMES } from './readable.ts';
import type { Database } from '../server/database.ts';
import type { Names } from '../sql/access.ts';
import { catalogNames } from './catalog-names.ts';
import { changesOf } from './row-changes.ts';
import { TrackedDatabase, type Run } from './tracked-database.ts';
import { ADMIN_SETTINGS } from './undo-log.ts';

/** The states that were saved with one schema, apart from additions to it. */
interface Series {
  readonly databases: ReadonlyMap<string, TrackedDatabase>;
  /** The names of tables that occur in several databases. */
  readonly clashes: ReadonlySet<string>;
  readonly names: Map<string, Names>;
  /** The states that can be restored. The position of each is its level in the databases. */
  readonly states: SavedState[];
  /** The server's counters when the series began. */
  readonly crashes: number;
  readonly resets: number;
  /** The reason for which the states cannot be restored. The logs then belong to the next series. */
  loss?: string | undefined;
}

export class ServerState implements ServiceState {
  readonly kind = 'tables';
  readonly additions: string[] = [];
  readonly #server: Database;
  readonly #place: ServicePlace;
  #series: Series | undefined;
  /** The server's commits when the logs were last read. */
  #commits = -1;

  constructor(server: Database, place: ServicePlace) {
    this.#server = server;
    this.#place = place;
  }

  /** After a change that cannot be undone, a new series begins. Only the earlier states are lost. */
  save(): SavedState {
    const last = this.#series;
    const series = last !== undefined && (last.loss ??= this.#lossOf(last)) === undefined ? last : this.#begin();
    const level = series.states.length;
    const update = (): void => {
      if (series.states[level] !== state) throw new UnrestorableState('an older state has been restored');
      const loss = (series.loss ??= this.#lossOf(series));
      if (loss !== undefined) throw new UnrestorableState(`${loss} since the state was saved`);
    };
    const state: SavedState = {
      changes: (): Change[] => {
        update();
        return [...series.databases].flatMap(([name, database]) =>
          changesOf(database.changesSince(level), (table) => nameOf(series.clashes, name, table.name)),
        );
      },
      restore: (): void => {
        update();
        series.states.splice(level + 1);
        for (const database of series.databases.values()) database.restore(level);
      },
    };
    for (const database of series.databases.values()) {
      // A save or a restore that has failed can leave levels behind.
      database.forget(level);
      database.save();
    }
    series.states.push(state);
    return state;
  }

  /** Returns what the catalog of a database said when it was last read, if the machine belongs to this server. */
  namesIn(machine: string, database: string): Names | undefined {
    return this.#server.hasMember(machine) ? this.#series?.names.get(database) : undefined;
  }

  #begin(): Series {
    const { config, crashes, resets } = this.#server;
    const listed = this.#runIn(config.database)(DATABASE_NAMES).flat() as string[];
    // The main database comes first, because it can report that another one was dropped.
    const names = [...new Set([config.database, ...listed])];
    const databases = new Map(names.map((name) => [name, new TrackedDatabase(this.#runIn(name))]));
    const seen = new Set<string>();
    const clashes = new Set<string>();
    for (const { tables } of databases.values())
      for (const name of new Set([...tables.values()].map((table) => table.name)))
        (seen.has(name) ? clashes : seen).add(name);
    const resolvers = new Map(names.map((name) => [name, this.#readNames(name, clashes)]));
    return (this.#series = { databases, clashes, names: resolvers, states: [], crashes, resets });
  }

  #readNames(database: string, clashes: Series['clashes']): Names {
    return catalogNames(this.#runIn(database), (table) => nameOf(clashes, database, table));
  }

  /** Reads the logs, and returns the reason for which the states of the series cannot be restored, if there is one. */
  #lossOf({ databases, names, clashes, crashes, resets }: Series): string | undefined {
    if (this.#server.resets !== resets) return 'the disk was wiped';
    const all = [...databases.values()];
    const unlogged =
      this.#server.crashes === crashes
        ? undefined
        : all.flatMap(({ tables }) => [...tables.values()]).find(({ isUnlogged }) => isUnlogged);
    if (unlogged !== undefined) return `a crash has emptied the unlogged table ${unlogged.name}`;
    if (this.#commits === this.#server.commits && this.#server.isRunning && this.#server.crashes === crashes)
      return undefined;
    for (const [name, database] of databases) {
      database.update();
      if (database.loss !== undefined) return database.loss;
      if (database.additions.length > 0) names.set(name, this.#readNames(name, clashes));
      this.additions.push(...database.additions.splice(0));
    }
    this.#commits = this.#server.commits;
    return undefined;
  }

  #runIn(database: string): Run {
    const server = this.#server;
    const login = { parameters: { ...ADMIN_SETTINGS, user: ADMIN, database }, password: undefined };
    return (sql) => {
      if (server.config.kind === 'pglite')
        throw new UnrestorableState('PGlite has one session, so experiments need a real PostgreSQL. Install it');
      if (server.host === undefined || !server.isRunning) throw new UnrestorableState('the server is down');
      const now = this.#place.epoch + this.#place.now();
      let output: Uint8Array | undefined;
      try {
        output = server.engine.call('administer', login, sql, { transaction: now, statement: now, now });
      } catch (error) {
        throw error instanceof EngineFailure ? new UnrestorableState(error.message) : error;
      }
      if (output === undefined)
        throw new UnrestorableState(`an open transaction holds a lock in the database ${database}`);
      const messages = messagesOf(output);
      const error = errorIn(messages);
      if (error !== undefined) throw new UnrestorableState(`the database ${database} reports: ${error['M']}`);
      return textRows(messages);
    };
  }
}

/** Returns the catalog of a database on a machine, once an experiment has saved it. */
export const namesAt = (world: object, machine: string, database: string): Names | undefined =>
  serviceStatesIn(world)
    .map(([, state]) => (state instanceof ServerState ? state.namesIn(machine, database) : undefined))
    .find((names) => names !== undefined);

const nameOf = (clashes: Series['clashes'], database: string, name: string): string =>
  clashes.has(name) ? `${database}.${name}` : name;
