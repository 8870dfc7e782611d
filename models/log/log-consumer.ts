/**
 * A member of a consumer group, which is a durable subscription. The group as a whole receives every message, whichever
 * members are up.
 *
 * The time of the offset commit determines the effect of a crash or a lost session. Committing `after` processing gives
 * at-least-once delivery: the next owner repeats uncommitted work. Committing `before` gives at-most-once delivery:
 * committed but unprocessed messages are lost. Committing afterwards with a shared, deduplicating store
 * (effect-store.ts) gives exactly-once processing.
 *
 * The consumer sends heartbeats while it processes, so slow work alone does not cost it its partitions. If one batch
 * takes longer than `maxPollInterval`, it leaves the group (KIP-62). After a leader change, it first checks that the
 * new leader has the records that it has read (read-position.ts).
 *
 * Simplifications: each partition is read by its own flow, like a thread, while Kafka's consumer takes turns.
 * `auto.offset.reset` is `earliest` or `latest`; `none`, which stops the consumer, is not modelled.
 */
import {
  CallError,
  checkOptions,
  defineModel,
  oneOf,
  type Actor,
  type Flow,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import type { EffectStoreProtocol } from '../queue/effect-store.ts';
import { runMember, committed, noteCommittedAhead, owns, type MemberSettings } from './group-member.ts';
import type { LogRecord } from './log-record.ts';
import { GROUP_MEMBER_OPTIONS, memberSettings, type GroupMemberOptions } from './member-options.ts';
import { RETRY_BACKOFF } from './partition-leaders.ts';
import {
  cursorIn,
  newMember,
  REQUEST_TIMEOUT,
  poll,
  type ConsumerContext,
  type LogConsumerState,
} from './partition-reader.ts';

export interface LogConsumerOptions extends GroupMemberOptions {
  /**
   * The role of the node, which distinguishes groups in reports.
   * @defaultValue `'consumer'`
   */
  readonly role?: string;
  /**
   * When offsets are committed: `before` processing (at-most-once) or `after` it (at-least-once).
   * @defaultValue `'after'`
   */
  readonly commit?: 'before' | 'after';
  /**
   * The `effectStore` that records the side effect of each message.
   * @defaultValue None, so processing only takes time.
   */
  readonly store?: NodeRef<EffectStoreProtocol>;
  /**
   * Whether the store deduplicates messages by id, which gives exactly-once processing.
   * @defaultValue `false`
   */
  readonly idempotent?: boolean;
}

const LOG_CONSUMER_OPTIONS: OptionFields<LogConsumerOptions> = {
  ...GROUP_MEMBER_OPTIONS,
  role: true,
  commit: true,
  store: true,
  idempotent: true,
};

interface Settings extends MemberSettings {
  readonly commit: 'before' | 'after';
  readonly store: NodeRef<EffectStoreProtocol> | undefined;
  readonly idempotent: boolean;
}

/**
 * Creates a member of a consumer group that processes the messages of its assigned partitions and commits offsets. It
 * records each side effect as a `process` operation, with the group name as the key and the message id as the input.
 *
 * @throws ConfigError if an option is invalid.
 */
export function logConsumer(options: LogConsumerOptions): Actor<LogConsumerState, Record<never, never>> {
  checkOptions(options, LOG_CONSUMER_OPTIONS, 'logConsumer');
  const { store, idempotent = false } = options;
  const commit = oneOf(options.commit ?? 'after', ['before', 'after'], 'logConsumer.commit');
  const settings: Settings = { ...memberSettings(options, 'logConsumer'), commit, store, idempotent };
  return defineModel<LogConsumerState, Record<never, never>>({
    role: options.role ?? 'consumer',
    init: (ctx) => newMember(ctx.self.id),
    recover: (_disk, ctx) => newMember(nextIncarnation(ctx)),
    start: (_state, ctx) =>
      ctx.spawn(runMember(settings, (partition, generation) => reading(partition, generation, settings, ctx), ctx)),
  });
}

function* reading(partition: string, generation: number, settings: Settings, ctx: ConsumerContext): Flow {
  const { commit } = settings;
  while (owns(ctx.state, generation)) {
    const { records, passed } = yield* poll(partition, settings, ctx);
    if (records.length === 0 || !owns(ctx.state, generation)) continue;
    const last = records.at(-1) as LogRecord;
    const all = { offset: last.offset + 1, epoch: last.epoch };
    if (commit === 'before') {
      if (!(yield* committed(partition, generation, all, settings, ctx))) continue;
      noteCommittedAhead(partition, records, ctx);
    }
    ctx.update((state) => void (cursorIn(state, partition).busySince = ctx.clock.monotonic));
    for (const record of records) {
      // No other member will process committed records, so finish them even if the partition was revoked.
      if (commit === 'after' && !owns(ctx.state, generation)) break;
      if (!passed.includes(record.offset)) yield* handle(partition, record, settings, ctx);
      ctx.update((state) => {
        const cursor = cursorIn(state, partition);
        cursor.processed = record.offset + 1;
        cursor.epoch = record.epoch;
      });
    }
    // If this commit fails, the next batch's commit covers it, or the records are processed again.
    const { processed: offset, epoch } = cursorIn(ctx.state, partition);
    if (commit === 'after' && offset > (records[0] as LogRecord).offset)
      yield* committed(partition, generation, { offset, epoch }, settings, ctx);
    ctx.update((state) => void (cursorIn(state, partition).busySince = null));
  }
}

function* handle(partition: string, { message: { id } }: LogRecord, settings: Settings, ctx: ConsumerContext): Flow {
  const { group, work, store, idempotent } = settings;
  const by = ctx.update((state) => `${state.session}/${++state.handled}`);
  for (let operation = ctx.invoked({ f: 'process', key: group, input: id, background: true }, partition); ;) {
    yield* ctx.sleep(work.sample(ctx.random));
    if (store === undefined) {
      ctx.completed(operation, 'ok', undefined, ctx.self);
      return;
    }
    try {
      const first = yield* ctx.call(store, 'apply', { id, by, once: idempotent }, { timeout: REQUEST_TIMEOUT });
      ctx.completed(operation, first.by === by ? 'ok' : 'fail', first.by === by ? undefined : 'done before', store);
      return;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      // Idempotent attempts form one operation. Otherwise each attempt may have had its own effect.
      if (!idempotent) ctx.completed(operation, error.definite ? 'fail' : 'info', error.code);
      yield* ctx.sleep(RETRY_BACKOFF);
      if (!idempotent) operation = ctx.invoked({ f: 'process', key: group, input: id, background: true }, partition);
    }
  }
}
