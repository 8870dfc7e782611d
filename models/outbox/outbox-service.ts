/**
 * A service that keeps what it is asked to do in its own database, and tells others of it: orders that are to be billed.
 *
 * With an `outbox` the event is a row of the same transaction, and a relay (outbox-relay.ts) sends it: there is no event without its commit and no
 * commit without its event. The other two write twice, to the database and to the queue. `after-commit` loses the event of a commit when the service
 * dies between the two, and `before-commit` sends one of a commit that never comes.
 *
 * An operation is done once, however often it is asked for. Asked again it finds its row and says that it is done, and so a lost event stays lost.
 */
import {
  CallError,
  checkOptions,
  compile,
  ConfigError,
  defineActor,
  ms,
  oneOf,
  parsePeriod,
  reject,
  wholeNumber,
} from '../../sim/index.ts';
import type {
  Actor,
  Context,
  Distribution,
  Duration,
  Flow,
  Micros,
  NodeRef,
  OptionFields,
  Sampler,
} from '../../sim/index.ts';
import { DatabaseClient, type DatabaseClientState, type DatabaseNodes } from '../isolation/database-client.ts';
import type { OpenTransaction } from '../isolation/open-transaction.ts';
import type { ComponentResponse, ComponentRequest, ComponentProtocol } from '../base/component-request.ts';
import type { QueueProtocol } from '../queue/work-queue.ts';
import { ownName } from '../replication/ask-group.ts';
import { OUTBOX, type OutboxEvent } from './outbox-event.ts';

export type Announcing = 'outbox' | 'after-commit' | 'before-commit';

export interface AnnouncingServerOptions {
  /** Its database. */
  readonly store: DatabaseNodes;
  /** When events are sent, and by whom. Default `outbox`. */
  readonly announce?: Announcing;
  /** Where they go; a relay takes them there from an outbox. */
  readonly queue?: NodeRef<QueueProtocol>;
  /** What is kept: the rows are `order/…`. Default `order`. */
  readonly entity?: string;
  /** What a request takes of the CPU. Default 1 ms. */
  readonly service?: Distribution;
  /** Requests in progress beyond which new ones are refused as `overloaded`, at least 1. Default: no limit. */
  readonly maxInFlight?: number;
  /** Of each statement and of a publication, above 0. Default 200 ms. */
  readonly deadline?: Duration;
  /** Default `server`. */
  readonly role?: string;
}

const OPTIONS: OptionFields<AnnouncingServerOptions> = {
  store: 'the node of a transactional store',
  announce: true,
  queue: true,
  entity: true,
  service: true,
  maxInFlight: true,
  deadline: true,
  role: true,
};

export interface AnnouncingServerState extends DatabaseClientState {
  /** Requests under way. */
  busy: number;
}

/** Attempts of a transaction that the store aborts. */
const ATTEMPTS = 5;

type ServerContext = Context<AnnouncingServerState>;

/** Counters: done, published. Throws ConfigError. */
export function outboxService(options: AnnouncingServerOptions): Actor<AnnouncingServerState, ComponentProtocol> {
  checkOptions(options, OPTIONS, 'outboxService');
  const announce = options.announce ?? 'outbox';
  oneOf(announce, ['outbox', 'after-commit', 'before-commit'], 'outboxService.announce');
  if ((announce === 'outbox') === (options.queue !== undefined))
    throw new ConfigError(
      'outboxService.queue',
      options.queue,
      announce === 'outbox' ? 'none: a relay sends what is in an outbox' : `a queue, with announce: '${announce}'`,
    );
  const server = new Announcer(options, announce);
  return defineActor<AnnouncingServerState, ComponentProtocol>({
    role: options.role ?? 'server',
    init: () => ({ busy: 0 }),
    flows: { ask: (asked, ctx) => server.serve(asked, ctx) },
  });
}

/** Holds options only. */
class Announcer {
  private readonly options: AnnouncingServerOptions;
  private readonly announce: Announcing;
  private readonly store: DatabaseClient;
  private readonly service: Sampler;
  private readonly maxInFlight: number;
  private readonly deadline: Micros;
  private readonly entity: string;

  constructor(options: AnnouncingServerOptions, announce: Announcing) {
    this.options = options;
    this.store = new DatabaseClient(options.store, 'outboxService.store');
    this.announce = announce;
    this.service = compile(options.service ?? '1ms', 'outboxService.service');
    const { maxInFlight } = options;
    this.maxInFlight = maxInFlight === undefined ? Infinity : wholeNumber(maxInFlight, 'outboxService.maxInFlight');
    this.deadline = parsePeriod(options.deadline ?? ms(200), 'outboxService.deadline');
    this.entity = options.entity ?? 'order';
  }

  *serve(asked: ComponentRequest, ctx: ServerContext): Flow<ComponentResponse> {
    const { busy } = ctx.state;
    if (busy >= this.maxInFlight) throw reject('overloaded', `${ctx.self.id} has ${busy} requests in progress`);
    ctx.update((state) => state.busy++);
    try {
      yield* ctx.work(this.service.sample(ctx.random));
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
    const { op, operation = ownName(ctx), value } = asked;
    const { key = operation } = asked;
    const event = {
      id: operation,
      aggregatetype: entity,
      aggregateid: key,
      type: `${entity}-${op}`,
      payload: value ?? key,
    };
    if (this.announce === 'before-commit') yield* this.publish(event, ctx);
    const isNew = yield* this.committed((transaction) => this.keep(transaction, event, op), ctx);
    if (this.announce === 'after-commit' && isNew) yield* this.publish(event, ctx);
    ctx.count('done');
    return { by: ctx.self.id };
  }

  /** What is done has a row of its own, which names it. A write is to the row of its key, and its name is a row beside that. */
  private *keep(transaction: OpenTransaction, event: OutboxEvent, op: ComponentRequest['op']): Flow<boolean> {
    const { id, aggregateid, payload } = event;
    const isWrite = op === 'write';
    const named = isWrite ? { key: `operation ${id}`, value: true } : { key: `${this.entity}/${id}`, value: payload };
    const added = yield* transaction.execute({ op: 'insert', ...named });
    const isNew = added.length > 0;
    if (isNew && isWrite) yield* transaction.write(`${this.entity}/${aggregateid}`, payload);
    if (isNew && this.announce === 'outbox') yield* transaction.write(`${OUTBOX}${event.id}`, event);
    return isNew;
  }

  private *committed<T>(work: (transaction: OpenTransaction) => Flow<T>, ctx: ServerContext): Flow<T> {
    try {
      return yield* this.store.committed(ctx, work, { deadline: this.deadline, attempts: ATTEMPTS });
    } catch (error) {
      if (this.announce !== 'before-commit' || !(error instanceof CallError)) throw error;
      // The event is out, whatever has become of the row.
      throw reject(error.code, error.message, undefined, false);
    }
  }

  private *publish(event: OutboxEvent, ctx: ServerContext): Flow {
    const { queue } = this.options;
    try {
      yield* ctx.call(
        queue as NodeRef<QueueProtocol>,
        'publish',
        { id: event.id, body: event },
        { deadline: this.deadline },
      );
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      throw reject('not-announced', `${event.id}: ${error.code}`, undefined, false);
    }
    ctx.count('published');
  }
}
