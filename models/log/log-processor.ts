/**
 * A member of a consumer group that answers each message with one of its own, in another topic: it reads, processes and writes, as a task of Kafka Streams.
 *
 * What it has written and how far it has read are in two places, and a crash in between doubles answers (`commit: 'after'`) or loses them
 * (`before`). With a transaction coordinator both are one transaction (KIP-98): each message has one answer, for readers with isolation `committed`.
 *
 * Each partition that it reads has a transactional id of its own, `group/partition`. Its new owner begins as a new instance of that id, and asks only then
 * how far the group has come: by then the transaction of the one before has ended, and whatever that one still sends is refused. So it may be
 * paused for as long as it likes, and wake up in the belief that the partition is still its own.
 *
 * Simplified: one answer a message; a transaction for each batch, where Kafka Streams commits every 100 ms.
 */
import {
  CallError,
  checkOptions,
  ConfigError,
  defineActor,
  oneOf,
  type Actor,
  type Flow,
  type OptionFields,
} from '../../sim/index.ts';
import { murmur3 } from '../hashing/murmur3.ts';
import { nextLife } from '../base/next-incarnation.ts';
import { belonging, committed, owns, type MemberSettings } from './group-member.ts';
import { DEADLINE, IdempotentWriter, insist, type NewMessage } from './idempotent-writer.ts';
import type { LogRecord } from './log-record.ts';
import { LogTransaction, newInstance } from './log-transaction.ts';
import { GROUP_MEMBER_OPTIONS, memberSettings, type GroupMemberOptions } from './member-options.ts';
import { RETRY_BACKOFF } from './partition-leaders.ts';
import {
  cursorAt,
  cursorIn,
  newMember,
  poll,
  type Batch,
  type ConsumerContext,
  type LogConsumerState,
} from './partition-reader.ts';
import type { TransactionName } from './partition-transactions.ts';
import type { TransactionCoordinatorRef } from './transaction-coordinator.ts';

export interface LogProcessorOptions extends GroupMemberOptions {
  /** Where its answers go: partitions of another topic, by the message's key. */
  readonly output: readonly string[];
  /** With it answers and offsets are one transaction. Default: they are written apart. */
  readonly transactions?: TransactionCoordinatorRef;
  /** Without transactions: whether offsets are committed before the answers are written, or after. Default `after`. */
  readonly commit?: 'before' | 'after';
  /** `work` is CPU time of its node, which `slow` faults stretch, instead of a wait. Default false. */
  readonly usesCpu?: boolean;
}

const LOG_PROCESSOR_OPTIONS: OptionFields<LogProcessorOptions> = {
  ...GROUP_MEMBER_OPTIONS,
  output: 'a list of names',
  transactions: true,
  commit: true,
  usesCpu: true,
};

interface Settings extends MemberSettings {
  readonly output: readonly string[];
  readonly commit: 'before' | 'after';
  readonly usesCpu: boolean;
}

/** A partition that it reads in one generation. */
interface Task {
  readonly partition: string;
  readonly generation: number;
  readonly settings: Settings;
  readonly ctx: ConsumerContext;
}

/** The body of an answer is the id of the message. Reads with isolation `committed` unless told otherwise. Throws ConfigError naming the option. */
export function logProcessor(options: LogProcessorOptions): Actor<LogConsumerState, Record<never, never>> {
  checkOptions(options, LOG_PROCESSOR_OPTIONS, 'logProcessor');
  const { output, transactions } = options;
  if (output.length === 0) throw new ConfigError('logProcessor.output', output, 'a list of one name at least');
  if (transactions !== undefined && options.commit !== undefined)
    throw new ConfigError('logProcessor.commit', options.commit, 'nothing, since transactions commit both at once');
  const commit = oneOf(options.commit ?? 'after', ['before', 'after'], 'logProcessor.commit');
  const member = memberSettings({ isolation: 'committed', ...options }, 'logProcessor');
  const settings: Settings = { ...member, output, commit, usesCpu: options.usesCpu ?? false };
  return defineActor<LogConsumerState, Record<never, never>>({
    role: 'processor',
    init: (ctx) => newMember(ctx.self.id),
    recover: (_disk, ctx) => newMember(nextLife(ctx)),
    start(_state, ctx) {
      const reading = (partition: string, generation: number): Flow => {
        const task = { partition, generation, settings, ctx };
        return insistent(task, () => (transactions === undefined ? apart(task) : together(task, transactions)));
      };
      ctx.spawn(belonging(settings, reading, ctx));
    },
  });
}

/** Begins anew when it is shut out, for as long as the partition is its own. */
function* insistent({ partition, generation, ctx }: Task, process: () => Flow): Flow {
  while (owns(ctx.state, generation)) {
    try {
      yield* process();
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.note(`${partition}: begins anew, ${error.message}`);
      yield* ctx.sleep(RETRY_BACKOFF);
    }
  }
}

/** The next batch; undefined when the partition is not its own any more. */
function* nextBatch({ partition, generation, settings, ctx }: Task): Flow<Batch | undefined> {
  while (owns(ctx.state, generation)) {
    const batch = yield* poll(partition, settings, ctx);
    if (batch.records.length === 0 || !owns(ctx.state, generation)) continue;
    ctx.update((state) => void (cursorIn(state, partition).busySince = ctx.clock.monotonic));
    return batch;
  }
  return undefined;
}

/** Where the group stands after a batch. */
function endOf({ records }: Batch): { readonly offset: number; readonly epoch: number } {
  const { offset, epoch } = records.at(-1) as LogRecord;
  return { offset: offset + 1, epoch };
}

function done(batch: Batch, { partition, ctx }: Task): void {
  const { offset, epoch } = endOf(batch);
  ctx.update((state) => {
    Object.assign(cursorIn(state, partition), { processed: offset, epoch, busySince: null });
  });
}

/** Works on the messages of a batch, and writes the answers. */
function* answer(
  { records, passed }: Batch,
  write: (partition: string, message: NewMessage) => Flow,
  { settings: { output, work, usesCpu }, ctx }: Task,
): Flow {
  for (const { offset, message } of records) {
    if (passed.includes(offset)) continue;
    const time = work.sample(ctx.random);
    yield* usesCpu ? ctx.work(time) : ctx.sleep(time);
    const id = ctx.update((state) => `${state.session}/${++state.handled}`);
    const { key } = message;
    yield* write(output[murmur3(key) % output.length] as string, { id, key, body: message.id });
  }
}

function* apart(task: Task): Flow {
  const { partition, generation, settings, ctx } = task;
  const writer = new IdempotentWriter(`${ctx.state.session}/${ctx.random.uint32()}`, settings.brokers, ctx);
  for (let batch = yield* nextBatch(task); batch !== undefined; batch = yield* nextBatch(task)) {
    const commits = (end = endOf(batch as Batch)): Flow<boolean> =>
      committed(partition, generation, end, settings, ctx);
    if (settings.commit === 'before' && !(yield* commits())) continue;
    yield* answer(batch, (to, message) => writer.write(to, message), task);
    done(batch, task);
    if (settings.commit === 'after') yield* commits();
  }
}

function* together(task: Task, transactions: TransactionCoordinatorRef): Flow {
  const { partition, settings, ctx } = task;
  const { brokers, group, coordinator } = settings;
  let name: TransactionName = yield* newInstance(`${group}/${partition}`, { transactions }, ctx);
  yield* placed(task);
  for (let batch = yield* nextBatch(task); batch !== undefined; batch = yield* nextBatch(task)) {
    const transaction = new LogTransaction(name, { brokers, transactions }, ctx);
    yield* answer(batch, (to, message) => transaction.write(to, message), task);
    const { offset, epoch } = endOf(batch);
    const offsets = { group, offsets: { [partition]: offset }, epochs: { [partition]: epoch } };
    yield* transaction.commitOffsets(offsets, coordinator);
    name = yield* transaction.end('commit');
    done(batch, task);
    ctx.update((state) => void (cursorIn(state, partition).committed = offset));
  }
}

/** Goes to where the group has come: what it was told when it joined may be out of date. */
function* placed({ partition, settings, ctx }: Task): Flow {
  const { coordinator, group } = settings;
  const request = { group, partitions: [partition] };
  const known = yield* insist(() => ctx.call(coordinator, 'committed', request, { deadline: DEADLINE }), ctx);
  const cursor = cursorAt(known.offsets[partition] ?? 0, known.epochs[partition] ?? 0, settings);
  ctx.update((state) => void (state.partitions[partition] = cursor));
}
