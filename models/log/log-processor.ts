/**
 * A stream processor: a consumer group member that writes one output message to another topic for each input message,
 * like a Kafka Streams task.
 *
 * Outputs and offsets are stored in different places, so a crash between the two writes duplicates outputs
 * (`commit: 'after'`) or loses them (`before`). With a transaction coordinator, both are written in one transaction
 * (KIP-98). Readers with `isolation: 'committed'` then see exactly one output per input.
 *
 * Each input partition has its own transactional id, `group/partition`. A new owner first starts a new instance of that
 * id, and only then fetches the committed offset. By that time the previous owner's transaction has ended, and its
 * further writes are fenced. The previous owner can therefore pause for any length of time without harm.
 *
 * Simplifications: there is one output per input, and one transaction per batch, while Kafka Streams commits every 100
 * ms.
 */
import {
  CallError,
  checkFraction,
  checkOptions,
  ConfigError,
  defineModel,
  oneOf,
  parseDuration,
  reject,
  wholeNumber,
  type Actor,
  type Duration,
  type Flow,
  type NodeRef,
  type OptionFields,
} from '../../sim/internal.ts';
import type { ComponentProtocol, RequestCalls } from '../base/component-request.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import { sentKeyOf } from '../storage/without-deduplication.ts';
import { runMember, committed, noteCommittedAhead, owns } from './group-member.ts';
import { IdempotentWriter, type NewMessage } from './idempotent-writer.ts';
import { LogTransaction, newInstance } from './log-transaction.ts';
import { GROUP_MEMBER_OPTIONS, memberSettings, type GroupMemberOptions } from './member-options.ts';
import { RETRY_BACKOFF } from './partition-leaders.ts';
import { cursorIn, newMember, poll, type Batch, type LogConsumerState } from './partition-reader.ts';
import type { TransactionName } from './partition-transactions.ts';
import {
  endOf,
  measureThreads,
  outputFor,
  placed,
  type Settings,
  type Task,
  type ThreadSettings,
} from './processor-task.ts';
import { processWithThreads } from './processor-threads.ts';
import type { TransactionCoordinatorRef } from './transaction-coordinator.ts';

export interface LogProcessorOptions extends GroupMemberOptions {
  /** The partitions of the output topic. The message key selects one. */
  readonly output: readonly string[];
  /**
   * The `transactionCoordinator` that commits outputs and offsets atomically.
   * @defaultValue None, so they are written separately.
   */
  readonly transactions?: TransactionCoordinatorRef;
  /**
   * Without transactions, whether offsets are committed before or after the outputs are written.
   * @defaultValue `'after'`
   */
  readonly commit?: 'before' | 'after';
  /**
   * Whether `work` is CPU time, which `slow` faults stretch, instead of a plain delay.
   * @defaultValue `false`
   */
  readonly usesCpu?: boolean;
  /**
   * The calls to make for each message instead of writing an output, from `requestCalls`. They are repeated until they succeed.
   * @defaultValue None.
   */
  readonly via?: RequestCalls;
  /**
   * The number of threads that the partitions share. They do not wait for outputs or commits.
   * `commitEvery`, `poison`, `maxAttempts` and `deadLetters` require it.
   * @defaultValue One for each partition, which waits.
   */
  readonly threads?: number;
  /**
   * Kafka's `auto.commit.interval.ms`, for `commit: 'after'`.
   * @defaultValue `0`, which commits each batch.
   */
  readonly commitEvery?: Duration;
  /**
   * The fraction of messages that fail on every attempt.
   * @defaultValue `0`
   */
  readonly poison?: number;
  /**
   * The number of attempts after which a message is skipped.
   * @defaultValue No limit.
   */
  readonly maxAttempts?: number;
  /**
   * The queue or `logPublisher` that receives skipped messages.
   * @defaultValue None.
   */
  readonly deadLetters?: NodeRef<ComponentProtocol>;
}

const LOG_PROCESSOR_OPTIONS: OptionFields<LogProcessorOptions> = {
  ...GROUP_MEMBER_OPTIONS,
  output: 'a list of names',
  transactions: true,
  commit: true,
  usesCpu: true,
  via: true,
  threads: true,
  commitEvery: true,
  poison: true,
  maxAttempts: true,
  deadLetters: true,
};

const NEED_THREADS = ['commitEvery', 'poison', 'maxAttempts', 'deadLetters'] as const;

function threadSettings(options: LogProcessorOptions): ThreadSettings {
  const { threads, commitEvery = 0, poison = 0, maxAttempts, deadLetters } = options;
  const dependent = NEED_THREADS.find((name) => options[name] !== undefined);
  if (threads === undefined && dependent !== undefined)
    throw new ConfigError('logProcessor.threads', threads, `a number of threads, which ${dependent} requires`);
  const limit = (value: number | undefined, name: string): number =>
    value === undefined ? Infinity : wholeNumber(value, `logProcessor.${name}`, { max: Infinity });
  return {
    threads: limit(threads, 'threads'),
    commitEvery: parseDuration(commitEvery, 'logProcessor.commitEvery'),
    poison: checkFraction(poison, 'logProcessor.poison'),
    maxAttempts: limit(maxAttempts, 'maxAttempts'),
    deadLetters,
  };
}

/**
 * Creates a consume-transform-produce stream processor, which is exactly-once when it uses transactions. The body of
 * each output is the id of the input message. It reads with `isolation: 'committed'` by default. Without `threads`, it waits for each
 * output to be acknowledged, so it falls behind while an in-sync broker is slow.
 *
 * @throws ConfigError if an option is invalid.
 */
export function logProcessor(options: LogProcessorOptions): Actor<LogConsumerState, Record<never, never>> {
  checkOptions(options, LOG_PROCESSOR_OPTIONS, 'logProcessor');
  const { output, transactions, via } = options;
  if (output.length === 0 && via === undefined)
    throw new ConfigError('logProcessor.output', output, 'a non-empty list of partitions');
  if (transactions !== undefined && options.commit !== undefined)
    throw new ConfigError(
      'logProcessor.commit',
      options.commit,
      'no value, because transactions commit outputs and offsets together',
    );
  const commit = oneOf(options.commit ?? 'after', ['before', 'after'], 'logProcessor.commit');
  const member = memberSettings({ isolation: 'committed', ...options }, 'logProcessor');
  const settings: Settings = {
    ...member,
    ...threadSettings(options),
    transactions,
    output,
    commit,
    via,
    usesCpu: options.usesCpu ?? false,
  };
  return defineModel<LogConsumerState, Record<never, never>>({
    role: 'processor',
    init: (ctx) => ({ ...newMember(ctx.self.id), ...via?.initial(ctx) }),
    recover: (_disk, ctx) => ({ ...newMember(nextIncarnation(ctx)), ...via?.initial(ctx) }),
    start(_state, ctx) {
      const reading = (partition: string, generation: number): Flow => {
        const task = { partition, generation, settings, ctx };
        measureThreads(task);
        if (options.threads !== undefined) return withRetries(task, () => processWithThreads(task));
        return withRetries(task, () => (transactions === undefined ? apart(task) : together(task, transactions)));
      };
      ctx.spawn(runMember(settings, reading, ctx));
    },
  });
}

/** Restarts the processing after it is fenced, for as long as the member owns the partition. */
function* withRetries({ partition, generation, ctx }: Task, process: () => Flow): Flow {
  while (owns(ctx.state, generation)) {
    try {
      yield* process();
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.note(`${partition}: restarting, ${error.message}`);
      yield* ctx.sleep(RETRY_BACKOFF);
    }
  }
}

/** Returns the next batch, or undefined once the member no longer owns the partition. */
function* nextBatch({ partition, generation, settings, ctx }: Task): Flow<Batch | undefined> {
  while (owns(ctx.state, generation)) {
    const batch = yield* poll(partition, settings, ctx);
    if (batch.records.length === 0 || !owns(ctx.state, generation)) continue;
    ctx.update((state) => void (cursorIn(state, partition).busySince = ctx.clock.monotonic));
    return batch;
  }
  return undefined;
}

function done(batch: Batch, { partition, ctx }: Task): void {
  const { offset, epoch } = endOf(batch);
  ctx.update((state) => {
    Object.assign(cursorIn(state, partition), { processed: offset, epoch, busySince: null });
  });
}

/** Processes a batch and writes the outputs. */
function* answer(
  { records, passed }: Batch,
  write: (partition: string, message: NewMessage) => Flow,
  task: Task,
): Flow {
  const {
    settings: { work, usesCpu, via },
    ctx,
  } = task;
  const threads = measureThreads(task);
  for (const { offset, message } of records) {
    if (passed.includes(offset)) continue;
    ctx.announceMessage('taken', message.id);
    threads.addBusy(1);
    try {
      const time = work.sample(ctx.random);
      yield* usesCpu ? ctx.work(time) : ctx.sleep(time);
      const id = ctx.update((state) => `${state.session}/${++state.handled}`);
      const { key } = message;
      if (via !== undefined) yield* passOn(message, via, task);
      else yield* write(outputFor(key, task), { id, key, body: message.id });
      ctx.announceMessage('finished', message.id);
    } finally {
      threads.addBusy(-1);
    }
  }
}

function* apart(task: Task): Flow {
  const { partition, generation, settings, ctx } = task;
  const writer = new IdempotentWriter(`${ctx.state.session}/${ctx.random.uint32()}`, settings.brokers, ctx);
  for (let batch = yield* nextBatch(task); batch !== undefined; batch = yield* nextBatch(task)) {
    const commits = (end = endOf(batch as Batch)): Flow<boolean> =>
      committed(partition, generation, end, settings, ctx);
    if (settings.commit === 'before') {
      if (!(yield* commits())) continue;
      noteCommittedAhead(partition, batch.records, ctx);
    }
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

/** A failing message blocks its partition, which keeps the order. Each attempt is a job in the history. */
function* passOn(
  { id, key, body }: NewMessage,
  via: RequestCalls,
  { partition, generation, settings, ctx }: Task,
): Flow {
  const operation = sentKeyOf(id);
  for (; ; yield* ctx.sleep(RETRY_BACKOFF)) {
    // The next owner repeats what is not committed.
    if (settings.commit === 'after' && !owns(ctx.state, generation))
      throw reject('revoked', `${partition} was revoked`);
    const job = ctx.invoked({ f: 'process', key: settings.group, input: operation, background: true }, partition);
    try {
      yield* via.ask({ op: 'do', key, value: body as string, operation }, ctx);
      ctx.completed(job, 'ok');
      return;
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      ctx.completed(job, error.definite ? 'fail' : 'info', error.code);
    }
  }
}
