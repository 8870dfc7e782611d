/** One process of the simulated server: accepts connections, and decides which session runs next. */
import type * as Net from 'node:net';
import type { ServiceHost } from '../../base/host.ts';
import { EngineFailure } from '../bridge/bridge.ts';
import { ADMIN } from '../cluster/configuration.ts';
import type { LockWait, Login, Step } from '../engine/engine.ts';
import { fatalMessage, messagesOf, statementMessages, SYNC, textRows, type Fields } from '../engine/wire.ts';
import type { Database } from './database.ts';
import { describeCycle, findDeadlock } from './deadlock.ts';
import { CANCELED, DEADLOCK, fatal, TERMINATED, TOO_MANY_CLIENTS } from './errors.ts';
import { Session, type Postmaster } from './session.ts';
import { Connection, type Listener } from './startup.ts';
import { Wal } from './wal.ts';

const PORT = 5432;
/** The default of superuser_reserved_connections. */
const RESERVED_CONNECTIONS = 3;
/** Three times the default of wal_writer_delay. */
const ASYNC_COMMIT_WINDOW = 600_000;
const RECOVERY_RETRY = 1_000_000;
/** Linux's default of tcp_keepalive_time, in seconds. */
const KEEPALIVE_IDLE = 7_200;

const SHUTTING_DOWN = fatal('57P03', 'the database system is shutting down');
const RECOVERING = fatal('57P03', 'the database system is in recovery mode');
const RESERVED = fatal('53300', 'remaining connection slots are reserved for non-replication superuser connections');

/** Matches a PL/pgSQL handler for a lock timeout or a deadlock, in JavaScript and in SQL. */
const HANDLER = '(when|or)\\s+(others|lock_not_available|deadlock_detected|transaction_rollback|sqlstate)';

export class Server implements Postmaster, Listener {
  readonly host: ServiceHost;
  readonly database: Database;
  readonly sessions = new Map<number, Session>();
  /** The sessions that may have input, and those that wait for a lock, in the order of their arrival. */
  readonly #awake = new Set<Session>();
  readonly #blocked = new Set<Session>();
  #waits: readonly LockWait[] = [];
  #wal!: Wal;
  #mayHaveNotifications = false;
  #unavailable: Fields | undefined;
  #hasFailed = false;
  #cancelWalWriter: (() => void) | undefined;

  constructor(host: ServiceHost, database: Database) {
    this.host = host;
    this.database = database;
  }

  start(): void {
    const { host, database } = this;
    const net = host.require<typeof Net>('net');
    const keepAliveInitialDelay = (Number(database.config.settings['tcp_keepalives_idle']) || KEEPALIVE_IDLE) * 1_000;
    const options = { allowHalfOpen: true, noDelay: true, keepAlive: true, keepAliveInitialDelay };
    net.createServer(options, (socket) => this.#accept(socket)).listen(PORT);
    // The Docker image's stop signal requests a fast shutdown.
    for (const signal of ['SIGTERM', 'SIGINT'])
      host.thread.process.on(
        signal,
        this.event(() => this.#shutDown()),
      );
    this.event(() => {
      database.boot(host);
      if (database.config.kind === 'pglite')
        host.log('PGlite has one session. Install PostgreSQL to test concurrent transactions');
      if (database.hasUnsafeCommits)
        host.gap('the crash could have lost commits with synchronous_commit = off, which is not simulated. Turn it on');
      this.#wal = new Wal(host, database);
      this.#recover();
    })();
  }

  event(act: () => void): () => void {
    return () => {
      if (this.#hasFailed) return;
      try {
        act();
        this.#runSessions();
      } catch (error) {
        this.#hasFailed = true;
        if (!(error instanceof EngineFailure)) throw error;
        this.host.gap(error.message);
      }
    };
  }

  #accept(socket: Net.Socket): void {
    const connection = new Connection(socket, this);
    const ended = this.event(() => connection.ended());
    socket.on('data', (chunk: Buffer) => this.event(() => connection.receive(chunk))());
    socket
      .on('error', () => undefined)
      .on('end', ended)
      .on('close', ended);
  }

  /** Continues until every session needs input or waits. A session that has got its lock goes first. */
  #runSessions(): void {
    for (;;) {
      if (this.#mayHaveNotifications) {
        this.#mayHaveNotifications = false;
        for (const session of this.sessions.values()) session.fetchNotifications();
      }
      const granted = this.#granted();
      const [next] = this.#awake;
      if (granted !== undefined) granted.resume();
      else if (next === undefined) return;
      else {
        this.#awake.delete(next);
        if (next.advance()) this.#awake.add(next);
      }
    }
  }

  #granted(): Session | undefined {
    const waiting = new Set(this.#waits.map(({ pid }) => pid));
    for (const session of this.#blocked) {
      if (session.phase === 'blocked' && waiting.has(session.pid)) continue;
      this.#blocked.delete(session);
      if (session.phase === 'blocked') return session;
    }
    return undefined;
  }

  #shutDown(): void {
    if (this.#unavailable === SHUTTING_DOWN) return;
    const exit = (): never => this.host.thread.exit(0);
    if (this.#unavailable === RECOVERING) return void this.host.after(0, exit);
    this.#unavailable = SHUTTING_DOWN;
    this.host.log('received fast shutdown request');
    for (const session of this.sessions.values()) session.close(TERMINATED);
    this.#wal.commit((error) => {
      if (error === null) [this.database.restart, this.database.hasUnsafeCommits] = ['shutdown', false];
      this.host.after(0, exit);
    });
  }

  /** After a failed write of the WAL, PostgreSQL drops all connections, and recovers once the disk works again. */
  #panic(error: Error): void {
    if (this.#unavailable === RECOVERING) return;
    this.host.log(`PANIC: could not write to the WAL: ${error.message}`);
    for (const session of this.sessions.values()) session.abort();
    this.#waits = [];
    this.database.engine.call('restart', 'crash');
    if (this.#unavailable === SHUTTING_DOWN) return;
    this.#unavailable = RECOVERING;
    this.host.after(
      RECOVERY_RETRY,
      this.event(() => this.#recover()),
    );
  }

  #recover(): void {
    this.database.sessions = () => JSON.stringify([...this.sessions.values()].map((session) => session.activity()));
    this.#unavailable = this.#wal.open() === undefined ? undefined : RECOVERING;
    if (this.#unavailable === undefined) this.host.log('database system is ready to accept connections');
    else
      this.host.after(
        RECOVERY_RETRY,
        this.event(() => this.#recover()),
      );
  }

  // The Listener interface.

  get needsPassword(): boolean {
    return this.database.config.password !== undefined;
  }

  rejection(): Fields | undefined {
    return (
      this.#unavailable ?? (this.sessions.size >= this.database.config.maxConnections ? TOO_MANY_CLIENTS : undefined)
    );
  }

  cancel(pid: number, key: number): void {
    const session = this.sessions.get(pid);
    if (session?.key === key) session.interrupt(CANCELED);
  }

  login(socket: Net.Socket, login: Login): ((messages: readonly Buffer[]) => void) | undefined {
    const { user, replication = 'off' } = login.parameters;
    const replicates = !/^(0|off|false|no)$/i.test(replication);
    if (replicates) this.host.gap('replication connections are not supported. Poll a table, or use LISTEN and NOTIFY');
    if (replicates || user === ADMIN)
      return void socket.end(fatalMessage('28000', `role "${user}" is not permitted to log in`));
    const session = new Session(this, socket, login);
    this.sessions.set(session.pid, session);
    const isReserved = this.sessions.size > this.database.config.maxConnections - RESERVED_CONNECTIONS;
    const isOpen = session.open((isSuperuser) => (isReserved && !isSuperuser ? RESERVED : undefined));
    return isOpen ? (messages) => session.receive(messages) : undefined;
  }

  // The Postmaster interface.

  observe(step: Step): Step {
    this.#waits = step.waits;
    if (step.hasCommitted) this.#mayHaveNotifications = this.database.hasCommits = true;
    return step;
  }

  syncCommit(done: (isDurable: boolean) => void): void {
    this.#wal.commit((error) =>
      this.event(() => {
        done(error === null);
        if (error !== null) this.#panic(error);
      })(),
    );
  }

  noteAsyncCommit(): void {
    this.database.hasUnsafeCommits = true;
    this.#cancelWalWriter?.();
    this.#cancelWalWriter = this.host.after(ASYNC_COMMIT_WINDOW, () => (this.database.hasUnsafeCommits = false));
  }

  checkDeadlock(session: Session): void {
    const cycle = findDeadlock(this.#waits, session.pid);
    if (Array.isArray(cycle)) session.interrupt({ ...DEADLOCK, D: describeCycle(cycle) });
    else if (cycle === 'reorder')
      this.host.gap(
        'PostgreSQL would reorder a lock queue to avoid a deadlock, which is not simulated. Set a lock_timeout below deadlock_timeout',
      );
  }

  /** The engine raises these errors as query_canceled, which a handler for them does not catch. */
  checkHandlers({ login, lastSql }: Session, { W: context = '', M }: Fields): void {
    if (!context.includes('PL/pgSQL')) return;
    const sql = "select from pg_proc where prosrc ~* $1 and strpos($2, proname || '(') > 0";
    const input = Buffer.concat([statementMessages(sql, [HANDLER, context]), SYNC]);
    const output = this.database.engine.call('read', login, input, { transaction: 0, statement: 0, now: 0 });
    if (output === undefined || textRows(messagesOf(output)).length > 0 || new RegExp(HANDLER, 'i').test(lastSql))
      this.host.gap(
        `an EXCEPTION clause in PL/pgSQL cannot catch "${M}" in the simulation. Handle the error in the application`,
      );
  }

  wake(session: Session): void {
    (session.phase === 'blocked' ? this.#blocked : this.#awake).add(session);
  }

  remove(session: Session): void {
    this.sessions.delete(session.pid);
    this.#blocked.delete(session);
  }
}
