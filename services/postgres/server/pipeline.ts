/** Cuts a client's messages into batches of at most one statement, so that the server knows which statement waits. */
import type { Awaited } from '../engine/engine.ts';
import { TypeTracker, type Types } from '../engine/statement-types.ts';
import { Cursor, FLUSH, message, messagesOf, ProtocolError, statementMessages, typeOf } from '../engine/wire.ts';
import { COUNT_ROWS, spaceCheckOf } from '../sql/disk-space.ts';
import { rewrite, type Rewritten } from '../sql/rewrite.ts';
import { standbySql } from '../sql/standby.ts';
import { withRecoveryGuards } from '../sql/standby-bodies.ts';
import { statementsOf } from '../sql/statements.ts';

export interface Query {
  /** The client's own text. */
  readonly sql: string;
  readonly rewritten: Rewritten;
  readonly bind?: Buffer;
  readonly types?: Types | undefined;
}

export interface Batch {
  readonly input: Buffer;
  readonly awaited: Awaited;
  /** The statement that it runs, or else the last one that it prepares. */
  readonly query: Query | undefined;
  readonly kind: 'simple' | 'execute' | 'prepare' | 'copy' | 'terminate';
  /** Whether the client expects the response now. */
  readonly flushes: boolean;
}

export interface PipelineState {
  /** The kind of batch that has started a COPY FROM STDIN. */
  readonly copying: Batch['kind'] | undefined;
  /** After an error in the extended protocol, everything up to Sync is ignored. */
  readonly isSkipping: boolean;
  readonly probes: 'always' | 'on change';
  isDiskFull(): boolean;
}

export class Pipeline {
  readonly types: TypeTracker = new TypeTracker();
  /** The number of Query and Execute messages that `next` has consumed. */
  callCount = 0;
  #queue: Buffer[] = [];
  #head = 0;
  #pending: Buffer[] = [];
  #query: Query | undefined;
  readonly #statements = new Map<string, Query>();
  readonly #portals = new Map<string, Query>();
  readonly #isStandby: boolean;
  readonly #hasStandby: boolean;

  constructor(isStandby = false, hasStandby = false) {
    this.#hasStandby = hasStandby;
    this.#isStandby = isStandby;
  }

  push(one: Buffer): void {
    this.#queue.push(one);
  }

  /** @throws ProtocolError */
  next(state: PipelineState): Batch | undefined {
    while (this.#head < this.#queue.length) {
      const one = this.#queue[this.#head++] as Buffer;
      if ('QE'.includes(typeOf(one))) this.callCount++;
      const batch = state.copying === undefined ? this.#add(one, state) : this.#addToCopy(one, state.copying);
      if (batch !== undefined) return batch;
    }
    this.#queue = [];
    this.#head = 0;
    return undefined;
  }

  /** Returns the batch that ends a COPY with an error. */
  failCopy(copying: Batch['kind']): Batch {
    this.#pending = [];
    return this.#addToCopy(message('f', 'canceled'), copying) as Batch;
  }

  /** A backend does not acknowledge CopyData, so it gets all of it at once, and the end of its response is known. */
  #addToCopy(one: Buffer, copying: Batch['kind']): Batch | undefined {
    const type = typeOf(one);
    if (type === 'X') return this.#finish('terminate', 0);
    if (type === 'S' || type === 'H') return undefined;
    this.#pending.push(one);
    return type === 'd' ? undefined : this.#finish('copy', copying === 'simple' ? 'ready' : 1);
  }

  #add(one: Buffer, state: PipelineState): Batch | undefined {
    const type = typeOf(one);
    if (!'QPBDECSHFXdcf'.includes(type)) throw new ProtocolError(`invalid frontend message type ${one[0]}`);
    if (type === 'X') return this.#finish('terminate', 0);
    if ('dcf'.includes(type) || (state.isSkipping && type !== 'S')) return undefined;
    if (type === 'H') return this.#finish('prepare', this.#pending.length);
    this.#pending.push(this.#inspect(one, state));
    if (type === 'Q') return this.#finish('simple', 'ready');
    if (type === 'S' || type === 'F') return this.#finish('prepare', 'ready');
    if (type !== 'E') return undefined;
    if (state.isDiskFull()) this.#checkSpace();
    const following = this.#queue[this.#head];
    if (following === undefined || typeOf(following) !== 'S')
      return this.#finish('execute', this.#pending.length, false);
    this.#pending.push(this.#inspect(following, state));
    this.#head++;
    return this.#finish('execute', 'ready');
  }

  /** Surrounds the pending Execute with the checks for space. Only data may follow that of a COPY. */
  #checkSpace(): void {
    const [statement] = statementsOf(this.#query?.sql ?? '');
    const check = statement && spaceCheckOf(statement);
    if (check === undefined || statement?.words[0] === 'copy') return;
    this.#pending.splice(-1, 0, ...messagesOf(statementMessages(COUNT_ROWS)));
    this.#pending.push(...messagesOf(statementMessages(check)));
  }

  /** Follows statements and portals, and returns the message with its SQL rewritten. */
  #inspect(one: Buffer, state: PipelineState): Buffer {
    this.types.fromClient(one);
    const type = typeOf(one);
    const cursor = new Cursor(one);
    if (type === 'Q' || type === 'P') {
      const name = type === 'P' ? [cursor.string()] : [];
      const sql = cursor.string();
      const guarded = this.#hasStandby ? withRecoveryGuards(sql) : sql;
      const text = this.#isStandby ? standbySql(guarded) : guarded;
      const rewritten = type === 'Q' ? rewrite(text, state.probes, state.isDiskFull()) : rewrite(text, 'never');
      this.#query = { sql, rewritten };
      if (name[0] !== undefined) this.#statements.set(name[0], this.#query);
      return rewritten.sql === sql ? one : message(type, ...name, rewritten.sql, cursor.bytes());
    }
    if (type === 'B') {
      const portal = cursor.string();
      const statement = this.#statements.get(cursor.string());
      this.#query = statement && { ...statement, bind: one, types: this.types.ofPortal(portal) };
      if (this.#query !== undefined) this.#portals.set(portal, this.#query);
    } else if (type === 'E') this.#query = this.#portals.get(cursor.string());
    else if (type === 'C') {
      const target = cursor.string();
      (target.startsWith('S') ? this.#statements : this.#portals).delete(target.slice(1));
    }
    return one;
  }

  #finish(kind: Batch['kind'], awaited: Awaited, flushes = true): Batch {
    const input = Buffer.concat(awaited === 'ready' ? this.#pending : [...this.#pending, FLUSH]);
    const batch = { input, awaited, query: this.#query, kind, flushes };
    this.#pending = [];
    this.#query = undefined;
    return batch;
  }
}
