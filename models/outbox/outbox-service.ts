/**
 * When and how a service publishes the event for a database write, such as an order that must be billed.
 *
 * With `outbox`, the event is a row in the same transaction, and an `outboxRelay` publishes it. There is then no event
 * without its commit, and no commit without its event. The other two modes are dual writes to the database and the
 * queue. `after-commit` loses the event if the service crashes between the two writes. `before-commit` can publish an
 * event for a transaction that never commits.
 *
 * Requests are idempotent. A retry finds the existing row and succeeds without publishing, so a lost event stays lost.
 */
import {
  CallError,
  checkOptions,
  compile,
  ConfigError,
  defineModel,
  ms,
  oneOf,
  parsePeriod,
  reject,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type NodeRef,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { DatabaseClient, type DatabaseClientState, type DatabaseNodes } from '../isolation/database-client.ts';
import type { OpenTransaction } from '../isolation/open-transaction.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import type { QueueProtocol } from '../queue/work-queue.ts';
import { newIdempotencyKey } from '../replication/component-requests.ts';
import { OUTBOX, type OutboxEvent } from './outbox-event.ts';

/** How a service publishes events: through a transactional outbox, or by a dual write after or before the commit. */
export type PublishMode = 'outbox' | 'after-commit' | 'before-commit';

export interface OutboxServiceOptions {
  /** The service's database. */
  readonly store: DatabaseNodes;
  /**
   * When and how events are published.
   * @defaultValue `'outbox'`
   */
  readonly publish?: PublishMode;
  /**
   * The queue for dual writes. It is required with `after-commit` and `before-commit`, and not allowed with `outbox`,
   * where a relay publishes.
   */
  readonly queue?: NodeRef<QueueProtocol>;
  /**
   * The name of the stored entity, which is the key prefix of its rows, as in `order/…`.
   * @defaultValue `'order'`
   */
  readonly entity?: string;
  /**
   * The CPU time of one request.
   * @defaultValue `'1ms'`
   */
  readonly serviceTime?: Distribution;
  /**
   * The maximum number of requests in progress. Further ones are rejected with `overloaded`. At least 1.
   * @defaultValue No limit.
   */
  readonly maxInFlight?: number;
  /**
   * The timeout for each statement and publish request. Must be positive.
   * @defaultValue `'200ms'`
   */
  readonly timeout?: Duration;
  /**
   * The role of the node.
   * @defaultValue `'server'`
   */
  readonly role?: string;
}

const OPTIONS: OptionFields<OutboxServiceOptions> = {
  store: 'a transactionalStore node',
  publish: true,
  queue: true,
  entity: true,
  serviceTime: true,
  maxInFlight: true,
  timeout: true,
  role: true,
};

export interface OutboxServiceState extends DatabaseClientState {
  /** The number of requests in progress. */
  busy: number;
}

/** The maximum number of attempts if the store aborts a transaction. */
const ATTEMPTS = 5;

type ServerContext = Context<OutboxServiceState>;

/**
 * Creates a service that stores each request in its database and publishes an event for it, through a transactional
 * outbox or a dual write.
 *
 * Counters: `done`, `published`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function outboxService(options: OutboxServiceOptions): Actor<OutboxServiceState, ComponentProtocol> {
  checkOptions(options, OPTIONS, 'outboxService');
  const publish = options.publish ?? 'outbox';
  oneOf(publish, ['outbox', 'after-commit', 'before-commit'], 'outboxService.publish');
  if ((publish === 'outbox') === (options.queue !== undefined))
    throw new ConfigError(
      'outboxService.queue',
      options.queue,
      publish === 'outbox'
        ? 'no queue, because a relay publishes the events of an outbox'
        : `a queue, because publish is '${publish}'`,
    );
  const server = new Service(options, publish);
  return defineModel<OutboxServiceState, ComponentProtocol>({
    role: options.role ?? 'server',
    init: () => ({ busy: 0 }),
    flows: { ask: (asked, ctx) => server.serve(asked, ctx) },
  });
}

/** The behaviour of the service. It holds only options, no state. */
class Service {
  private readonly options: OutboxServiceOptions;
  private readonly mode: PublishMode;
  private readonly store: DatabaseClient;
  private readonly serviceTime: Sampler;
  private readonly maxInFlight: number;
  private readonly timeout: Micros;
  private readonly entity: string;

  constructor(options: OutboxServiceOptions, mode: PublishMode) {
    this.options = options;
    this.store = new DatabaseClient(options.store, 'outboxService.store');
    this.mode = mode;
    this.serviceTime = compile(options.serviceTime ?? '1ms', 'outboxService.serviceTime');
    const { maxInFlight } = options;
    this.maxInFlight = maxInFlight === undefined ? Infinity : wholeNumber(maxInFlight, 'outboxService.maxInFlight');
    this.timeout = parsePeriod(options.timeout ?? ms(200), 'outboxService.timeout');
    this.entity = options.entity ?? 'order';
  }

  *serve(asked: ComponentRequest, ctx: ServerContext): Flow<ComponentResponse> {
    const { busy } = ctx.state;
    if (busy >= this.maxInFlight) throw reject('overloaded', `${ctx.self.id} has ${busy} requests in progress`);
    ctx.update((state) => state.busy++);
    try {
      yield* ctx.work(this.serviceTime.sample(ctx.random));
      return asked.op === 'read' ? yield* this.look(asked, ctx) : yield* this.take(asked, ctx);
    } finally {
      ctx.update((state) => state.busy--);
    }
  }

  private *look({ key = '' }: ComponentRequest, ctx: ServerContext): Flow<ComponentResponse> {
    const value = yield* this.committed((transaction) => transaction.read(`${this.entity}/${key}`), ctx);
    return { by: ctx.self.id, value };
  }

  private *take(asked: ComponentRequest, ctx: ServerContext): Flow<ComponentResponse> {
    const { entity } = this;
    const { op, operation = newIdempotencyKey(ctx), value } = asked;
    const { key = operation } = asked;
    const event = {
      id: operation,
      aggregatetype: entity,
      aggregateid: key,
      type: `${entity}-${op}`,
      payload: value ?? key,
    };
    if (this.mode === 'before-commit') yield* this.publish(event, ctx);
    const isNew = yield* this.committed((transaction) => this.keep(transaction, event, op), ctx);
    if (isNew)
      ctx.narrator?.say(
        `has committed ${event.id}${this.mode === 'after-commit' ? ', and has yet to publish its event' : ''}`,
      );
    if (this.mode === 'outbox') ctx.announceMessage('stored', event.id);
    if (this.mode === 'after-commit' && isNew) yield* this.publish(event, ctx);
    ctx.count('done');
    return { by: ctx.self.id };
  }

  /**
   * Stores a request unless it is a duplicate. A command becomes a row named after its idempotency key. A write updates
   * the row of its key, and records its idempotency key in a separate row.
   */
  private *keep(transaction: OpenTransaction, event: OutboxEvent, op: ComponentRequest['op']): Flow<boolean> {
    const { id, aggregateid, payload } = event;
    const isWrite = op === 'write';
    const named = isWrite ? { key: `operation ${id}`, value: true } : { key: `${this.entity}/${id}`, value: payload };
    const added = yield* transaction.execute({ op: 'insert', ...named });
    const isNew = added.length > 0;
    if (isNew && isWrite) yield* transaction.write(`${this.entity}/${aggregateid}`, payload);
    if (isNew && this.mode === 'outbox') yield* transaction.write(`${OUTBOX}${event.id}`, event);
    return isNew;
  }

  private *committed<T>(work: (transaction: OpenTransaction) => Flow<T>, ctx: ServerContext): Flow<T> {
    try {
      return yield* this.store.committed(ctx, work, { timeout: this.timeout, attempts: ATTEMPTS });
    } catch (error) {
      if (this.mode !== 'before-commit' || !(error instanceof CallError)) throw error;
      // The failure is indefinite: the event is already published, whatever happened to the row.
      throw reject(error.code, error.message, undefined, false);
    }
  }

  private *publish(event: OutboxEvent, ctx: ServerContext): Flow {
    const { queue } = this.options;
    try {
      yield* ctx.call(
        queue as NodeRef<QueueProtocol>,
        'publish',
        { id: event.id, body: event, isRequest: true },
        { timeout: this.timeout },
      );
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      throw reject('not-announced', `${event.id}: ${error.code}`, undefined, false);
    }
    ctx.count('published');
    ctx.narrator?.say(`has published ${event.id}${this.mode === 'before-commit' ? ' before committing it' : ''}`);
  }
}
