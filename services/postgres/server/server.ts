/** One process of the simulated server: accepts connections, and decides which session runs next. */
import type * as Net from 'node:net';
import type { TLSSocket } from 'node:tls';
import { commitHolders } from '../../../programs/calls/commit-holders.ts';
import type { ServiceHost } from '../../../programs/hosting/host.ts';
import { acceptTls } from '../../base/accept-tls.ts';
import { ADMIN } from '../cluster/configuration.ts';
import type { LockWait, Login, BackendStep } from '../engine/engine.ts';
import { EngineFailure } from '../engine/failures.ts';
import { fatalMessage, messagesOf, statementMessages, SYNC, textRows, type Fields } from '../engine/wire.ts';
import { standbyLogin } from '../sql/standby.ts';
import type { Database } from './database.ts';
import { describeCycle, findDeadlock } from './deadlock.ts';
import { CANCELED, DEADLOCK, fatal, TERMINATED, TOO_MANY_CLIENTS } from './errors.ts';
import { HEALTH_CHECK_INTERVAL, type Failover } from './failover.ts';
import type { Postmaster } from './postmaster.ts';
import { Session } from './session.ts';
import { Connection, type Listener } from './startup.ts';
import { idleSessions, type IdleSession } from '../../../programs/hosting/idle-sessions.ts';
import { Wal } from './wal.ts';

const PORT = 5432;
/** The default of superuser_reserved_connections. */
const RESERVED_CONNECTIONS = 3;
/** Three times the default of wal_writer_delay. */
const ASYNC_COMMIT_WINDOW = 600_000;
const RECOVERY_RETRY = 1_000_000;
/** How long a restarted server listens without admitting clients: after a clean shutdown, and with crash recovery. */
const START_UP = { clean: 20_000, recovery: 200_000 };

const STARTING = fatal('57P03', 'the database system is starting up');
const SHUTTING_DOWN = fatal('57P03', 'the database system is shutting down');
const RECOVERING = fatal('57P03', 'the database system is in recovery mode');
const RESERVED = fatal('53300', 'remaining connection slots are reserved for non-replication superuser connections');

/** Matches a PL/pgSQL handler for a lock timeout or a deadlock, in JavaScript and in SQL. */
const HANDLER = '(when|or)\\s+(others|lock_not_available|deadlock_detected|transaction_rollback|sqlstate)';

export class Server implements Postmaster<Session>, Listener {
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
  #isStandby = false;
  /** The generation of the engine to which the sessions belong. It is undefined until the server has started. */
  #generation: number | undefined;
  #cancelWalWriter: (() => void) | undefined;

  constructor(host: ServiceHost, database: Database) {
    this.host = host;
    this.database = database;
  }

  start(): void {
    const { host, database } = this;
    idleSessions.set(host.thread.machine, () => this.#idleSessions());
    if (database.config.kind === 'server')
      commitHolders.set(host.thread.machine, (session, ordinal) =>
        [...this.sessions.values()].findLast(({ name }) => name === session)?.holdCommit(ordinal),
      );
    const net = host.require<typeof Net>('net');
    const options = { allowHalfOpen: true, noDelay: true, keepAlive: true };
    net.createServer(options, (socket) => this.#accept(socket)).listen(PORT);
    // The Docker image's stop signal requests a fast shutdown.
    for (const signal of ['SIGTERM', 'SIGINT'])
      host.thread.process.on(
        signal,
        this.event(() => this.#shutDown()),
      );
    this.event(() => {
      const isImmediate = database.memberOf(host) === undefined;
      const delay = database.restart === 'shutdown' ? START_UP.clean : START_UP.recovery;
      database.boot(host);
      if (database.config.kind === 'pglite')
        host.log('PGlite has one session. Install PostgreSQL to test concurrent transactions');
      this.#assumeRole();
      this.#wal = new Wal(host, database.memberOf(host));
      this.#unavailable = STARTING;
      if (isImmediate) this.#recover();
      else
        host.after(
          delay,
          this.event(() => this.#recover()),
        );
      if (database.failover !== undefined) this.#watch(database.failover);
    })();
  }

  #idleSessions(): readonly IdleSession[] {
    return [...this.sessions.values()].flatMap(({ name, pid, idle, lastSql }) => {
      if (idle === undefined) return [];
      const isOpen = idle.isInTransaction && !/advisory_xact_lock/i.test(lastSql);
      const transaction = isOpen ? lastSql.replace(/\s+/g, ' ').trim().slice(0, 200) : undefined;
      const isBlocking = this.#waits.some(({ holders }) => holders.includes(pid));
      return { name, idleFor: idle.idleFor, transaction, isBlocking };
    });
  }

  #assumeRole(): void {
    const { host, database } = this;
    const wasStandby = this.#isStandby;
    this.#generation = database.generation;
    this.#isStandby = database.failover?.standby === host.name;
    if (this.#isStandby) {
      if (!wasStandby && database.failover?.hasHappened)
        host.log(`failover: ${host.name} is back as a read-only standby`);
      return;
    }
    database.sessions = () => this.activity();
    if (database.hasUnsafeCommits)
      host.gap('the crash could have lost commits with synchronous_commit = off, which is not simulated. Turn it on');
  }

  #watch(failover: Failover): void {
    const check = (): void => {
      failover.checkHealth(this.host);
      this.#follow(failover);
      this.#watch(failover);
    };
    this.host.after(HEALTH_CHECK_INTERVAL, this.event(check));
  }

  /** Applies a promotion, and drops the sessions that the other machine has ended by taking over. */
  #follow(failover: Failover): void {
    const { host, database } = this;
    if (failover.isPromoted(host.name) && (this.#isStandby || this.#generation !== database.generation)) {
      database.takeOver();
      host.log(failover.promotionText());
    }
    database.releaseStandby();
    if (this.#generation === database.generation) return;
    for (const session of this.sessions.values()) session.abort();
    this.#waits = [];
    this.#assumeRole();
  }

  event(act: () => void): () => void {
    return () => {
      if (this.#hasFailed) return;
      try {
        if (this.database.failover !== undefined && this.#generation !== undefined)
          this.#follow(this.database.failover);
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
    if (this.#unavailable !== undefined) return void this.host.after(0, exit);
    this.#unavailable = SHUTTING_DOWN;
    this.host.log('received fast shutdown request');
    for (const session of this.sessions.values()) session.close(TERMINATED);
    this.#wal.commit((error) => {
      const isPrimary = !this.#isStandby && this.#generation === this.database.generation;
      if (error === null && isPrimary) [this.database.restart, this.database.hasUnsafeCommits] = ['shutdown', false];
      this.host.after(0, exit);
    });
  }

  /** After a failed write of the WAL, PostgreSQL drops all connections, and recovers once the disk works again. */
  #panic(error: Error): void {
    if (this.#unavailable === RECOVERING) return;
    this.host.log(`PANIC: could not write to the WAL: ${error.message}`);
    for (const session of this.sessions.values()) session.abort();
    this.#waits = [];
    if (!this.#isStandby) this.database.takeOver();
    this.#generation = this.database.generation;
    if (this.#unavailable === SHUTTING_DOWN) return;
    this.#unavailable = RECOVERING;
    this.host.after(
      RECOVERY_RETRY,
      this.event(() => this.#recover()),
    );
  }

  #recover(): void {
    if (!this.#isStandby) this.database.sessions = () => this.activity();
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

  startTls(socket: Net.Socket): boolean {
    const { host, database } = this;
    if ('encrypted' in socket || !database.tls.accepts(host, socket)) return false;
    socket.removeAllListeners('data').write('S');
    acceptTls(host, socket, (stream) => {
      if (stream === socket) socket.destroy();
      else if ('encrypted' in stream) this.#accept(stream as TLSSocket);
      else host.gap('TLS from a Go program through a proxy is not supported. Connect with sslmode=disable');
    });
    return true;
  }

  noteStartUp(socket: Net.Socket): void {
    this.database.tls.noteStartUp(this.host, socket);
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
    const { names } = this.database;
    const session = new Session(this, socket, this.#isStandby ? standbyLogin(login) : login);
    this.database.memberOf(this.host).backends.add(session.pid);
    this.sessions.set(session.pid, session);
    const isReserved = this.sessions.size > this.database.config.maxConnections - RESERVED_CONNECTIONS;
    const isOpen = session.open((isSuperuser) => (isReserved && !isSuperuser ? RESERVED : undefined));
    if (isOpen && this.#isStandby && !names.includes(login.parameters['database'] as string))
      this.host.gap(
        `the standby serves only ${names.length === 1 ? 'the database' : 'the databases'} ${names.join(', ')}. Name the application's database in the option database or migrations`,
      );
    return isOpen ? (messages) => session.receive(messages) : undefined;
  }

  // The Postmaster interface.

  activity(): string {
    return JSON.stringify([...this.sessions.values()].map((session) => session.activity()));
  }

  observe(step: BackendStep): BackendStep {
    this.#waits = step.waits;
    if (this.database.failover !== undefined) this.#checkSeparation(step);
    if (step.hasCommitted) this.database.commits++;
    if (step.hasCommitted) this.#mayHaveNotifications = this.database.hasCommits = true;
    return step;
  }

  /** Reports a gap where it shows that both machines use one engine. */
  #checkSeparation({ waits, hasCommitted }: BackendStep): void {
    const { sessions, host } = this;
    if (
      waits.some(({ pid, holders, ahead }) =>
        [...holders, ...ahead].some((one) => sessions.has(one) !== sessions.has(pid)),
      )
    )
      host.gap(
        'lock conflicts between the primary and the standby are not simulated. Run DDL in migrations or set-up steps',
      );
    if (hasCommitted && this.#isStandby)
      host.gap(
        'the standby has accepted a write that PostgreSQL rejects, such as one to a large object. Send writes to the primary',
      );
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
    this.database.memberOf(this.host).backends.delete(session.pid);
    this.#blocked.delete(session);
  }
}
