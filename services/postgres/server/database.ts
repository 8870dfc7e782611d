/** The state of one run's database that outlives the server's processes. */
import type { ServiceHost } from '../../../programs/hosting/host.ts';
import type { ServicePlace } from '../../../programs/hosting/service.ts';
import { deviceOf, type Storage } from '../../../programs/os/files/storage.ts';
import { Lease, type EngineOrder } from '../bridge/pool.ts';
import type { EngineConfig } from '../engine/engine.ts';
import type { Failover } from './failover.ts';
import { TlsPolicy } from './tls.ts';

const FIRST_PID = 60;

/** Whether the SQL may define a function that runs LISTEN. */
export const definesListener = (sql: string): boolean =>
  /\blisten\b/i.test(sql) && /\bcreate\s+(or\s+replace\s+)?(function|procedure)\b/i.test(sql);

/** The state of one machine of the service. */
export interface Member {
  /** Its latest process. */
  readonly host: ServiceHost;
  /** The number of commits that were synced to its simulated disk. */
  durableCommits: number;
  /** The process ids of its backends in the engine. */
  readonly backends: Set<number>;
}

const isWiped = ({ host }: Member): boolean => deviceOf({ disk: host.ctx.disk } as Storage).scan().length === 0;

export class Database {
  readonly config: EngineConfig;
  /** The databases that the options name. */
  readonly names: readonly string[];
  readonly failover: Failover | undefined;
  readonly tls: TlsPolicy = new TlsPolicy();
  /** Counts the restarts of the engine. Each ends the sessions of both the primary and the standby. */
  generation = 0;
  /** Counts the engine's recoveries from a crash, and its returns to the initial data. */
  crashes = 0;
  resets = 0;
  /** Whether a crash could lose a commit with `synchronous_commit = off`. */
  hasUnsafeCommits = false;
  /** Whether clients have committed anything, and whether they have run DDL. */
  hasCommits = false;
  hasSchemaChanges = false;
  /** Counts the commits of clients, also those that a crash has lost. */
  commits = 0;
  /** Whether a session can listen without a LISTEN statement of its own. */
  hasListenerFunctions: boolean;
  /** How the engine must restart before the next process or a read can use it. */
  restart: 'reset' | 'crash' | 'shutdown' | undefined = 'reset';
  /** Returns the rows of pg_stat_activity as JSON. */
  sessions: () => string = () => '[]';
  /** The latest process. It is undefined until an engine has started. */
  host: ServiceHost | undefined;
  readonly #order: EngineOrder;
  readonly #place: ServicePlace;
  readonly #members = new Map<string, Member>();
  #lease: Lease | undefined;
  #nextPid = FIRST_PID;

  constructor(order: EngineOrder, place: ServicePlace, failover: Failover | undefined) {
    this.#place = place;
    this.failover = failover;
    this.#order = order;
    this.config = order.blueprint.config;
    const others = order.blueprint.migrations.flatMap(({ database }) => database ?? []);
    this.names = [...new Set([this.config.database, ...others])];
    this.hasListenerFunctions = order.blueprint.migrations.some(({ sql }) => definesListener(sql));
  }

  get engine(): Lease {
    return this.#lease as Lease;
  }

  get isRunning(): boolean {
    return [...this.#members.keys()].some((name) => this.#place.isRunning(name));
  }

  hasMember(name: string): boolean {
    return this.#members.has(name);
  }

  memberOf({ name }: ServiceHost): Member {
    return this.#members.get(name) as Member;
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
    const member = { durableCommits: 0, backends: new Set<number>(), ...this.#members.get(host.name), host };
    this.#members.set(host.name, member);
    if (isWiped(member)) member.durableCommits = 0;
    if (this.failover?.standby !== host.name || this.#hasLostData()) this.takeOver();
    else this.#endBackends(member);
  }

  /** Restarts the engine for a primary that starts or is promoted. */
  takeOver(): void {
    this.recover();
    this.restart = 'crash';
    this.generation++;
  }

  /** Releases the locks of a standby that has stopped. */
  releaseStandby(): void {
    const member = this.failover && this.#members.get(this.failover.standby);
    if (member !== undefined && !this.#place.isRunning(member.host.name)) this.#endBackends(member);
  }

  /** Gives the engine the data that a new process would find. */
  recover(): void {
    if (this.#hasLostData()) {
      this.restart = 'reset';
      this.hasUnsafeCommits = false;
      this.hasCommits = false;
    }
    if (this.restart !== undefined) this.engine.call('restart', this.restart);
    if (this.restart === 'crash') this.crashes++;
    if (this.restart === 'reset') this.resets++;
    this.restart = undefined;
    this.sessions = () => '[]';
    for (const { backends } of this.#members.values()) backends.clear();
  }

  /** A machine with an empty disk copies the data of the other one. */
  #hasLostData(): boolean {
    return [...this.#members.values()].every(isWiped);
  }

  #endBackends({ backends }: Member): void {
    const now = this.#place.epoch + this.#place.now();
    for (const pid of backends) this.engine.call('terminate', pid, { transaction: now, statement: now, now });
    backends.clear();
  }
}
