/** The state of one run's database that outlives the server's processes. */
import type { ServiceHost } from '../../base/host.ts';
import { deviceOf, type Storage } from '../../../programs/os/files/storage.ts';
import { Lease, type EngineOrder } from '../bridge/pool.ts';
import type { EngineConfig } from '../engine/engine.ts';

const FIRST_PID = 60;

/** Whether the SQL may define a function that runs LISTEN. */
export const definesListener = (sql: string): boolean =>
  /\blisten\b/i.test(sql) && /\bcreate\s+(or\s+replace\s+)?(function|procedure)\b/i.test(sql);

export class Database {
  readonly config: EngineConfig;
  /** The number of commits that were synced to the simulated disk. */
  durableCommits = 0;
  /** Whether a crash could lose a commit with `synchronous_commit = off`. */
  hasUnsafeCommits = false;
  /** Whether clients have committed anything, and whether they have run DDL. */
  hasCommits = false;
  hasSchemaChanges = false;
  /** Whether a session can listen without a LISTEN statement of its own. */
  hasListenerFunctions: boolean;
  /** How the engine must restart before the next process or a read can use it. */
  restart: 'reset' | 'crash' | 'shutdown' | undefined = 'reset';
  /** Returns the rows of pg_stat_activity as JSON. */
  sessions: () => string = () => '[]';
  /** The latest process. It is undefined until an engine has started. */
  host: ServiceHost | undefined;
  readonly #order: EngineOrder;
  #lease: Lease | undefined;
  #nextPid = FIRST_PID;

  constructor(order: EngineOrder) {
    this.#order = order;
    this.config = order.blueprint.config;
    this.hasListenerFunctions = order.blueprint.migrations.some(({ sql }) => definesListener(sql));
  }

  get engine(): Lease {
    return this.#lease as Lease;
  }

  newPid(): number {
    return this.#nextPid++;
  }

  /** Starts the engine for a new process. */
  boot(host: ServiceHost): void {
    if (this.#lease === undefined) {
      const lease = (this.#lease = new Lease(this.#order));
      host.thread.machine.onRunEnd(() => lease.release());
      host.thread.machine.uses(...lease.call('version'));
    }
    this.host = host;
    this.recover();
    this.restart = 'crash';
  }

  /** Gives the engine the data that a new process would find. */
  recover(): void {
    const isWiped = deviceOf({ disk: this.host?.ctx.disk } as Storage).scan().length === 0;
    if (isWiped) {
      this.restart = 'reset';
      this.durableCommits = 0;
      this.hasUnsafeCommits = false;
      this.hasCommits = false;
    }
    if (this.restart !== undefined) this.engine.call('restart', this.restart);
    this.restart = undefined;
    this.sessions = () => '[]';
  }
}
