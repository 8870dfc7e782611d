/**
 * A member of a consumer group: a durable subscription. The group as a whole gets every message, whoever of it is there.
 *
 * When it commits decides what a crash or a lost session does. `after` the work: what was done and not committed is done again by the
 * next owner: at least once. `before` the work: what was committed and not done is done by nobody: at most once. With effects in a
 * shared store that knows the messages (effect-store.ts), and commits after the work, each message has its effect once.
 *
 * While it works it sends heartbeats, so that long work alone does not cost it its partitions; who works on one batch for longer than
 * `maxPollInterval` is taken for stuck, and leaves the group by itself (KIP-62). When a partition has a new leader, it makes sure first that the
 * leader has what it has read (read-position.ts).
 *
 * Simplified: each partition is read by a flow of its own, as if by a thread; Kafka's consumer takes turns. `auto.offset.reset` is `earliest` or
 * `latest`; `none`, which stops the consumer, is left out.
 */
import {
  CallError,
  checkOptions,
  defineActor,
  oneOf,
  type Actor,
  type Flow,
  type NodeRef,
  type OptionFields,
} from '../../sim/index.ts';
import { nextLife } from '../base/next-incarnation.ts';
import type { EffectStoreProtocol } from '../queue/effect-store.ts';
import { belonging, committed, owns, type MemberSettings } from './group-member.ts';
import type { LogRecord } from './log-record.ts';
import { GROUP_MEMBER_OPTIONS, memberSettings, type GroupMemberOptions } from './member-options.ts';
import { RETRY_BACKOFF } from './partition-leaders.ts';
import {
  cursorIn,
  newMember,
  PATIENCE,
  poll,
  type ConsumerContext,
  type LogConsumerState,
} from './partition-reader.ts';

export interface LogConsumerOptions extends GroupMemberOptions {
  /** What its node is called in reports, to tell groups apart. Default `consumer`. */
  readonly role?: string;
  /** When offsets are committed. Default `after`. */
  readonly commit?: 'before' | 'after';
  /** Where its effects go. Default: nowhere, the work is all. */
  readonly store?: NodeRef<EffectStoreProtocol>;
  /** The store is asked to know messages again. Default false. */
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

/** Records each effect as an operation `process` on the group's name, with the message's id as input. Throws ConfigError naming the option. */
export function logConsumer(options: LogConsumerOptions): Actor<LogConsumerState, Record<never, never>> {
  checkOptions(options, LOG_CONSUMER_OPTIONS, 'logConsumer');
  const { store, idempotent = false } = options;
  const commit = oneOf(options.commit ?? 'after', ['before', 'after'], 'logConsumer.commit');
  const settings: Settings = { ...memberSettings(options, 'logConsumer'), commit, store, idempotent };
  return defineActor<LogConsumerState, Record<never, never>>({
    role: options.role ?? 'consumer',
    init: (ctx) => newMember(ctx.self.id),
    recover: (_disk, ctx) => newMember(nextLife(ctx)),
    start: (_state, ctx) =>
      ctx.spawn(belonging(settings, (partition, generation) => reading(partition, generation, settings, ctx), ctx)),
  });
}

function* reading(partition: string, generation: number, settings: Settings, ctx: ConsumerContext): Flow {
  const { commit } = settings;
  while (owns(ctx.state, generation)) {
    const { records, passed } = yield* poll(partition, settings, ctx);
    if (records.length === 0 || !owns(ctx.state, generation)) continue;
    const last = records.at(-1) as LogRecord;
    const all = { offset: last.offset + 1, epoch: last.epoch };
    if (commit === 'before' && !(yield* committed(partition, generation, all, settings, ctx))) continue;
    ctx.update((state) => void (cursorIn(state, partition).busySince = ctx.clock.monotonic));
    for (const record of records) {
      // What is committed is nobody else's: it is dealt with even when the partition has been taken away.
      if (commit === 'after' && !owns(ctx.state, generation)) break;
      if (!passed.includes(record.offset)) yield* handle(partition, record, settings, ctx);
      ctx.update((state) => {
        const cursor = cursorIn(state, partition);
        cursor.processed = record.offset + 1;
        cursor.epoch = record.epoch;
      });
    }
    // What could not be committed now is committed with the next batch, or done again.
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
      const first = yield* ctx.call(store, 'apply', { id, by, once: idempotent }, { deadline: PATIENCE });
      ctx.completed(operation, first.by === by ? 'ok' : 'fail', first.by === by ? undefined : 'done before', store);
      return;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      // Tries that have one effect are one operation; else each try may have had its own.
      if (!idempotent) ctx.completed(operation, error.definite ? 'fail' : 'info', error.code);
      yield* ctx.sleep(RETRY_BACKOFF);
      if (!idempotent) operation = ctx.invoked({ f: 'process', key: group, input: id, background: true }, partition);
    }
  }
}
