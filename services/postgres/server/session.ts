/** One client's backend: passes its statements to the engine, and applies its timeouts in virtual time. */
import type { Socket } from 'node:net';
import type { ServiceRequest } from '../../../programs/hosting/host.ts';
import type { Clock, LockWait, Login, BackendStep } from '../engine/engine.ts';
import {
  errorIn,
  errorMessage,
  fieldsOf,
  FLUSH,
  int32,
  message,
  messagesOf,
  ProtocolError,
  STATEMENT_REPLIES,
  statementMessages,
  SYNC,
  textRows,
  typeOf,
  type Fields,
} from '../engine/wire.ts';
import { PROBE_RESULTS } from '../sql/rewrite.ts';
import { TIMEOUTS, TRACKED, withCustomNames } from '../sql/settings.ts';
import { isStandbyLogin, replicationUse, standbyStatus } from '../sql/standby.ts';
import { seedSql } from '../virtual/install.ts';
import { hostDependence } from '../virtual/rewrite.ts';
import { activityOf, identityOf } from './activity.ts';
import { CommitHold } from './commit-hold.ts';
import { Commits } from './commits.ts';
import { definesListener } from './database.ts';
import {
  CANCELED,
  fatal,
  IDLE_IN_TRANSACTION,
  IDLE_SESSION,
  LOCK_TIMEOUT,
  STATEMENT_TIMEOUT,
  TERMINATED,
  TRANSACTION_TIMEOUT,
} from './errors.ts';
import { Pipeline, type Batch, type Query } from './pipeline.ts';
import type { Postmaster } from './postmaster.ts';
import { lockText, Outcome, queryText } from './report.ts';
import { clientDescription, clientError, clientRow, isRealTimeout } from './responses.ts';
import type { Running } from './running.ts';
import { SettingScopes } from './setting-scopes.ts';
import { SpaceFilter } from './space-filter.ts';
import { Timers } from './timers.ts';
import { isOutOfSpace } from './wal.ts';

const PROBE = Buffer.concat(TRACKED.map((name) => statementMessages(`SHOW ${name}`)));

export class Session {
  readonly pid: number;
  readonly key: number;
  readonly name: string;
  readonly login: Login;
  phase: 'idle' | 'running' | 'copying' | 'blocked' | 'sleeping' | 'held' | 'syncing' = 'idle';
  /** The lock for which a blocked session waits. */
  wait: LockWait | undefined;
  lastSql = '';
  readonly #server: Postmaster<Session>;
  readonly #socket: Socket;
  readonly #pipeline: Pipeline;
  readonly #spaceFilter = new SpaceFilter();
  readonly #commits = new Commits();
  readonly #hold = new CommitHold();
  readonly #timers: Timers;
  readonly #settings = new SettingScopes((values) => this.#timers.update(values));
  /** The wall-clock times of the login, the transaction, the statement and the last change of state. */
  readonly #times: { started: number; began: number | undefined; asked: number; changed: number };
  #output: Buffer[] = [];
  #running: Running | undefined;
  /** The status of the last ReadyForQuery, and whether no batch has followed it. */
  #status = 'I';
  #isSynced = true;
  #isSkipping = false;
  #mayHaveNewSettings = false;
  #listens = false;
  #isClosed = false;
  #idleSince = 0;

  constructor(server: Postmaster<Session>, socket: Socket, login: Login) {
    const { host, database } = server;
    this.#server = server;
    this.#socket = socket;
    this.login = login;
    this.#pipeline = new Pipeline(isStandbyLogin(login), database.failover !== undefined);
    this.pid = database.newPid();
    this.key = Math.floor(host.random() * 2 ** 31);
    this.name = host.sessionOf(socket);
    this.#timers = new Timers(host, socket);
    const now = this.#now();
    this.#times = { started: now, began: undefined, asked: now, changed: now };
  }

  /** Logs in. `admit` can still reject the user. */
  open(admit: (isSuperuser: boolean) => Fields | undefined): boolean {
    const { host, database } = this.#server;
    const parameters = { ...withCustomNames(this.login.parameters), ...identityOf(this.pid, this.#socket) };
    const step = this.#server.observe(
      database.engine.call('open', this.pid, { ...this.login, parameters }, this.#clock()),
    );
    const messages = messagesOf(step.output);
    const rejection = errorIn(messages) ?? admit(!messages.some((one) => one.includes('is_superuser\0off')));
    if (rejection !== undefined) {
      const { user, database: name } = parameters as Login['parameters'];
      host
        .request(this.name, () => `connect to ${name} as ${user}`)
        .ends(() => `FATAL ${rejection['C']}: ${rejection['M']}`, true);
      this.close(rejection, step.state === 'closed');
      return false;
    }
    this.#output = messages.map((one) => (typeOf(one) === 'K' ? message('K', int32(this.pid), int32(this.key)) : one));
    if (isStandbyLogin(this.login)) this.#output = this.#output.map((one) => standbyStatus(one, this.login));
    this.#probe(statementMessages(seedSql(host.random())));
    this.#becomeIdle(true);
    return true;
  }

  receive(messages: readonly Buffer[]): void {
    for (const one of messages) this.#pipeline.push(one);
    this.#server.wake(this);
  }

  /** Runs the next batch of the client. Returns false if there is none, or the session is busy. */
  advance(): boolean {
    if (this.#isClosed || (this.phase !== 'idle' && this.phase !== 'copying')) return false;
    try {
      const batch = this.#pipeline.next({
        copying: this.#running?.kind,
        isSkipping: this.#isSkipping,
        probes: this.#mayHaveNewSettings || this.#timers.limit('statement_timeout') > 0 ? 'always' : 'on change',
        isDiskFull: () => isOutOfSpace(this.#server.host),
      });
      if (batch?.kind === 'terminate') this.close();
      else if (batch?.awaited === 0) this.#flush();
      else if (batch !== undefined) this.#send(this.#hold.begin(batch, this.#pipeline.callCount, this.#status !== 'I'));
      return batch !== undefined;
    } catch (error) {
      if (!(error instanceof ProtocolError)) throw error;
      this.close(fatal('08P01', error.message));
      return false;
    }
  }

  /** Continues after a lock wait, a sleep or another call. */
  resume(reply = ''): void {
    if (this.#isClosed) return;
    if (this.phase === 'blocked' || this.phase === 'sleeping') this.#running?.request?.resumes();
    this.#follow(this.#server.database.engine.call('resume', this.pid, reply, this.#clock()));
  }

  /** Makes a statement wait before its implicit commit, and returns the function that lets it continue. */
  holdCommit(ordinal: number): () => void {
    this.#hold.requested.add(ordinal);
    return this.#server.event(() => {
      this.#hold.requested.delete(ordinal);
      if (this.phase !== 'held' || this.#running === undefined) return;
      this.#running.request?.resumes();
      this.#complete(this.#running);
    });
  }

  /** Makes the current statement fail, if there is one. */
  interrupt(cause: Fields): void {
    const running = this.#running;
    if (running === undefined || this.phase === 'held' || this.phase === 'syncing') return;
    running.cause = cause;
    if (this.phase === 'copying') return this.#send(this.#pipeline.failCopy(running.kind));
    this.#follow(this.#server.database.engine.call('cancel', this.pid, this.#clock()));
  }

  /** Ends the session. A commit that waits for the disk is still acknowledged. */
  close(reason?: Fields, hasEnded = false): void {
    if (this.#isClosed) return;
    const { database } = this.#server;
    if (!hasEnded) this.#server.observe(database.engine.call('terminate', this.pid, this.#clock()));
    this.#leave();
    if (reason !== undefined) this.#output.push(errorMessage(reason));
    if (this.phase === 'syncing') return;
    const text = reason === undefined ? 'the connection was closed' : `FATAL ${reason['C']}: ${reason['M']}`;
    if (this.#running !== undefined) this.#request(this.#running).ends(() => text, true);
    else if (reason !== undefined && this.lastSql !== '') this.#server.host.log(`${this.name}: ${text}`);
    this.#running = undefined;
    this.#flush();
  }

  /** Drops the connection without a response, as when the server's processes die. */
  abort(): void {
    this.#leave();
    this.#running?.request?.ends(() => 'the server has crashed', true);
    this.#running = undefined;
    this.#socket.destroy();
  }

  /** An idle backend sends notifications when the host schedules it. It has done so before it responds to a Sync. */
  fetchNotifications(): void {
    const mayListen = this.#listens || this.#server.database.hasListenerFunctions;
    if (!mayListen || this.#status !== 'I' || !this.#isSynced) return;
    this.#runHidden(SYNC, 'ready');
    if (this.phase === 'idle') this.#flush();
  }

  /** Describes the session if it waits for its client without a timeout. */
  get idle(): { readonly idleFor: number; readonly isInTransaction: boolean } | undefined {
    if (this.phase !== 'idle' || this.#timers.willEndSession) return undefined;
    return { idleFor: this.#server.host.monotonic() - this.#idleSince, isInTransaction: this.#status !== 'I' };
  }

  /** Returns the session's row of pg_stat_activity. */
  activity(): object {
    return { ...activityOf(this, this.#socket, this.#isSynced ? this.#status : undefined), ...this.#times };
  }

  #send({ input, awaited, query, kind, flushes }: Batch): void {
    const now = this.#now();
    this.#timers.stop('idle_in_transaction_session_timeout', 'idle_session_timeout');
    this.#isSynced = false;
    this.#times.began ??= now;
    if (this.#running === undefined) {
      this.#times.asked = this.#times.changed = now;
      this.#running = { query, kind, flushes, outcome: new Outcome(), probe: [], hidden: 0 };
      if (query !== undefined) this.#announce(query, this.#running);
      this.#startStatementTimers();
    }
    this.#running.flushes = flushes;
    this.#follow(this.#server.database.engine.call('send', this.pid, input, awaited, this.#clock()));
  }

  #announce({ sql, rewritten }: Query, running: Running): void {
    this.lastSql = sql;
    this.#settings.startQuery(sql);
    if (running.kind === 'prepare') return;
    this.#request(running);
    this.#mayHaveNewSettings ||= rewritten.changesSettings;
    this.#listens ||= /\blisten\b/i.test(sql);
    this.#server.database.hasListenerFunctions ||= definesListener(sql);
    const gap = hostDependence(sql) ?? (this.#server.database.failover && replicationUse(sql));
    if (gap !== undefined) this.#server.host.gap(gap);
  }

  #startStatementTimers(): void {
    const server = this.#server;
    this.#timers.start(
      'statement_timeout',
      server.event(() => this.interrupt(STATEMENT_TIMEOUT)),
    );
    this.#timers.watchClient(server.event(() => this.close()));
    this.#startTransactionTimer();
  }

  #startTransactionTimer(): void {
    const timers = this.#timers;
    if (this.#times.began === undefined || timers.limit('transaction_timeout') === 0)
      timers.stop('transaction_timeout');
    else if (!timers.has('transaction_timeout'))
      timers.start(
        'transaction_timeout',
        this.#server.event(() => this.close(TRANSACTION_TIMEOUT)),
      );
  }

  /** Handles a step of the current statement, and those that follow it without a wait. */
  #follow(first: BackendStep): void {
    const running = this.#running as Running;
    const { engine } = this.#server.database;
    this.#timers.stop('lock_timeout', 'deadlock_timeout', 'sleep');
    for (let step = first; ;) {
      this.phase = 'running';
      if (this.#server.observe(step).hasCommitted && this.#noteCommit()) running.needsSync = true;
      for (const one of messagesOf(step.output)) this.#forward(one, running);
      this.#timers.checkComputation(this.lastSql, step.cpuMs);
      if (running.cause !== undefined && running.cause['C'] !== '57014')
        this.#server.host.gap(
          'a function has caught a lock timeout or a deadlock as query_canceled. Handle these errors in the application',
        );
      running.cause = undefined;
      if (step.state === 'closed') return this.close(undefined, true);
      if (step.state === 'blocked') return this.#block(step, running);
      if (step.state === 'idle') return this.#complete(running);
      const reply = this.#answer(step.call ?? '', running);
      if (reply === undefined) return;
      step = engine.call('resume', this.pid, reply, this.#clock());
    }
  }

  /** Returns whether the client has to wait for the disk. */
  #noteCommit(): boolean {
    if (!this.#timers.isCommitSynchronous) this.#server.noteAsyncCommit();
    return this.#timers.isCommitSynchronous;
  }

  #forward(given: Buffer, running: Running): void {
    const one = this.#spaceFilter.failureOf(given, this.lastSql, this.#server.host) ?? given;
    const type = typeOf(one);
    const rewritten = running.query?.rewritten;
    if (this.#spaceFilter.hides(one, this.#output, running.kind === 'execute')) return;
    if (this.#hold.hides(type, this.#output)) return;
    if (running.hidden > 0 && 'TDC'.includes(type)) {
      if (type === 'D') running.probe.push(one);
      if (running.probe.length === TRACKED.length && type === 'D') {
        this.#settings.update(textRows(running.probe).flat());
        this.#startStatementTimers();
      }
      if (type === 'C') running.hidden--;
      return;
    }
    this.#pipeline.types.fromServer(one);
    let shown = type === 'T' ? clientDescription(one, rewritten) : one;
    if (type === 'C') this.#commandCompleted(one, running);
    else if (type === 'D') shown = clientRow(one, this.lastSql);
    else if (type === 'G') this.phase = 'copying';
    else if (type === 'N') running.flushes = true;
    else if (type === 'E') shown = this.#failed(one, running);
    else if (type === 'Z') {
      this.#status = one.toString('latin1', 5);
      this.#isSynced = true;
      this.#isSkipping = false;
      if (this.#status === 'I') {
        this.#times.began = undefined;
        this.#settings.endTransaction();
      }
    }
    running.outcome.add(shown);
    this.#commits.add(shown, running, this.#server.host);
    this.#output.push(shown);
  }

  #commandCompleted(one: Buffer, running: Running): void {
    if (running.query?.rewritten.hasProbes === true) [running.probe, running.hidden] = [[], PROBE_RESULTS];
    const tag = one.toString('latin1', 5);
    this.#settings.complete(tag);
    if (/^(CREATE|ALTER|DO)\b/.test(tag)) this.#server.database.hasSchemaChanges = true;
    if (tag.startsWith('COMMIT')) this.#times.began = this.#now();
  }

  #failed(one: Buffer, running: Running): Buffer {
    this.#settings.fail();
    if (isRealTimeout(one))
      this.#server.host.gap(
        'a timeout ran in real time, because Orrery did not see how it was set. Use SET or set_config()',
      );
    const shown = clientError(one, running.query?.rewritten, running.cause);
    if (running.cause !== undefined && running.cause['C'] !== '57014')
      this.#server.checkHandlers(this, fieldsOf(shown));
    running.cause = undefined;
    running.flushes = true;
    this.#isSkipping = true;
    return shown;
  }

  #block({ waits }: BackendStep, running: Running): void {
    const server = this.#server;
    const wait = (this.wait = waits.find(({ pid }) => pid === this.pid) as LockWait);
    this.phase = 'blocked';
    const blockers = wait.holders.length > 0 ? wait.holders : wait.ahead;
    const holders = blockers.flatMap((pid) => server.sessions.get(pid)?.name ?? []);
    const lock = lockText(wait);
    this.#request(running).waits(lock ?? wait.lock, lock !== undefined || holders.length > 0 ? holders : undefined);
    server.wake(this);
    if (wait.type === 'snapshot') return;
    this.#timers.start(
      'lock_timeout',
      server.event(() => this.interrupt(LOCK_TIMEOUT)),
    );
    this.#timers.start(
      'deadlock_timeout',
      server.event(() => server.checkDeadlock(this)),
    );
  }

  /** Returns the result of `orrery_call`, or undefined if the backend does not continue now. */
  #answer(call: string, running: Running): string | undefined {
    const server = this.#server;
    const [action = ''] = call.split(' ', 1);
    const argument = call.slice(action.length + 1);
    if (action === 'sessions') return server.activity();
    if (action === 'space') return isOutOfSpace(server.host) ? 'full' : 'free';
    if (action === 'gap') server.host.gap(argument);
    else if (action === 'settings') {
      this.#settings.update(JSON.parse(argument) as string[], true);
      this.#mayHaveNewSettings = true;
    } else if (action === 'sleep' && Number(argument) > 0) {
      this.phase = 'sleeping';
      this.#request(running).waits('pg_sleep');
      this.#timers.after(
        'sleep',
        Math.min(Number(argument), 1e9) * 1e6,
        server.event(() => this.resume()),
      );
      if (running.needsSync !== true && this.#output.some((one) => typeOf(one) === 'N')) this.#flush();
      return undefined;
    } else if (action === 'cancel' || action === 'terminate') {
      const target = server.sessions.get(Number(argument));
      if (action === 'cancel') target?.interrupt(CANCELED);
      else target?.close(TERMINATED);
      return target === this ? undefined : String(target !== undefined);
    }
    return '';
  }

  #complete(running: Running): void {
    if (this.phase === 'copying') {
      this.#server.wake(this);
      return this.#flush();
    }
    this.#timers.stop('statement_timeout', 'client_connection_check_interval');
    if (this.#hold.isHeld && !running.outcome.isError) {
      this.phase = 'held';
      return this.#request(running).waits('the experiment to release its commit');
    }
    const commit = this.#hold.takeCommit();
    if (commit !== undefined) return this.#send(commit);
    const cleanUp = this.#isSynced && this.#spaceFilter.takeCleanUp();
    if (cleanUp) this.#probe(statementMessages(cleanUp));
    const canProbe = this.#isSynced ? this.#status !== 'E' : !this.#isSkipping && running.kind === 'execute';
    if (this.#mayHaveNewSettings && canProbe) this.#probe();
    this.#startTransactionTimer();
    const finish = (): void => {
      if (this.#running !== running) return;
      const { outcome } = running;
      this.#commits.finish();
      this.#running = undefined;
      if (running.request !== undefined || outcome.isError)
        this.#request(running).ends((isWhole) => outcome.text(running.query, isWhole), outcome.isError);
      this.#becomeIdle(running.flushes || this.#isClosed);
    };
    if (running.needsSync !== true) return finish();
    this.phase = 'syncing';
    this.#server.syncCommit((isDurable) => (isDurable ? finish() : this.abort()));
  }

  #becomeIdle(flushes: boolean): void {
    const server = this.#server;
    this.phase = 'idle';
    this.#idleSince = server.host.monotonic();
    this.#times.changed = this.#now();
    if (flushes) this.#flush();
    if (this.#isClosed) return;
    server.wake(this);
    if (!this.#isSynced) return;
    const isOpen = this.#status !== 'I';
    this.#timers.start(
      isOpen ? 'idle_in_transaction_session_timeout' : 'idle_session_timeout',
      server.event(() => this.close(isOpen ? IDLE_IN_TRANSACTION : IDLE_SESSION)),
    );
  }

  /** Reads the tracked settings. A change lasts at most until the end of its transaction. */
  #probe(more: Buffer = Buffer.alloc(0)): void {
    const input = Buffer.concat([PROBE, more, this.#isSynced ? SYNC : FLUSH]);
    const awaited = this.#isSynced ? 'ready' : TRACKED.length * STATEMENT_REPLIES;
    this.#settings.update(textRows(this.#runHidden(input, awaited)).flat());
    if (this.#isSynced && this.#status === 'I') this.#mayHaveNewSettings = false;
  }

  /** Runs the server's own messages. The client gets only the notifications. */
  #runHidden(input: Buffer, awaited: Batch['awaited']): Buffer[] {
    const step = this.#server.observe(
      this.#server.database.engine.call('send', this.pid, input, awaited, this.#clock()),
    );
    const messages = messagesOf(step.output);
    const error = errorIn(messages);
    for (const one of messages) if (typeOf(one) === 'A') this.#output.push(one);
    if (step.state === 'closed') this.close(error, true);
    else if (error !== undefined) throw new Error(`PostgreSQL rejected a request of Orrery: ${error['M']}`);
    return messages;
  }

  #request(running: Running): ServiceRequest {
    const { query } = running;
    return (running.request ??= this.#server.host.request(this.name, (isWhole) =>
      query ? queryText(query, isWhole) : 'Sync',
    ));
  }

  #leave(): void {
    this.#isClosed = true;
    this.#timers.stop(...TIMEOUTS, 'sleep');
    this.#server.remove(this);
  }

  #flush(): void {
    const output = this.#output.splice(0);
    if (!this.#socket.writable) return;
    if (output.length > 0) this.#socket.write(Buffer.concat(output));
    if (this.#isClosed) this.#socket.destroySoon();
  }

  #now(): number {
    return Math.floor(this.#server.host.wall());
  }

  #clock(): Clock {
    const now = this.#now();
    return { transaction: this.#times.began ?? now, statement: this.#times.asked, now };
  }
}
