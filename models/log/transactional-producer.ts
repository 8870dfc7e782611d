/**
 * A producer that writes messages in transactions (KIP-98). Consumers with `isolation: 'committed'` see all messages of
 * a transaction or none, across partitions.
 *
 * After a crash, or after being fenced by another instance of its transactional id, it starts a new instance, which
 * aborts its uncommitted transaction. Two nodes with the same transactional id keep fencing each other, so give each
 * its own.
 */
import {
  CallError,
  checkOptions,
  compile,
  ConfigError,
  defineModel,
  exponential,
  ms,
  numberWithin,
  parseDuration,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Micros,
  type OptionFields,
  type Sampler,
} from '../../sim/internal.ts';
import { nextIncarnation } from '../base/next-incarnation.ts';
import { LogTransaction, newInstance, type TransactionParties } from './log-transaction.ts';
import { emptyLeaderCache, type LeaderCache } from './partition-leaders.ts';
import type { TransactionName } from './partition-transactions.ts';

export interface TransactionalProducerState extends LeaderCache {
  /** The id of this producer until its next crash. */
  session: string;
  published: number;
  committed: number;
  aborted: number;
}

export interface TransactionalProducerOptions extends TransactionParties {
  /** The partitions to write to. */
  readonly partitions: readonly string[];
  /**
   * The transactional id.
   * @defaultValue The name of the node.
   */
  readonly transactionalId?: string;
  /**
   * The number of messages per transaction. They are sent sequentially, each to a random partition.
   * @defaultValue `3`
   */
  readonly messages?: number;
  /**
   * The time between transactions.
   * @defaultValue Exponential with a mean of 50 ms.
   */
  readonly every?: Distribution;
  /**
   * The fraction of transactions that the producer aborts deliberately, from 0 to 1.
   * @defaultValue `0`
   */
  readonly abortShare?: number;
  /**
   * The time, on the producer's own clock, after which it starts no new transaction.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
}

const TRANSACTIONAL_PRODUCER_OPTIONS: OptionFields<TransactionalProducerOptions> = {
  brokers: 'a list of brokers',
  transactions: 'a transactionCoordinator node',
  partitions: 'a list of names',
  transactionalId: true,
  messages: true,
  every: true,
  abortShare: true,
  until: true,
};

type ProducerContext = Context<TransactionalProducerState>;

interface Settings extends TransactionParties {
  readonly partitions: readonly string[];
  readonly transactionalId: string | undefined;
  readonly messages: number;
  readonly every: Sampler;
  readonly abortShare: number;
  readonly until: Micros;
}

/**
 * Creates a producer that writes messages to several partitions in atomic transactions. It records each message as a
 * `publish` operation, with the partition as the key and the message id as the input. The operation is `ok` if the
 * transaction commits and `fail` if it aborts.
 *
 * @throws ConfigError if an option is invalid.
 */
export function transactionalProducer(
  options: TransactionalProducerOptions,
): Actor<TransactionalProducerState, Record<never, never>> {
  checkOptions(options, TRANSACTIONAL_PRODUCER_OPTIONS, 'transactionalProducer');
  const settings = settingsOf(options);
  const stateOf = (session: string): TransactionalProducerState => ({
    ...emptyLeaderCache(),
    session,
    published: 0,
    committed: 0,
    aborted: 0,
  });
  return defineModel<TransactionalProducerState, Record<never, never>>({
    role: 'producer',
    init: (ctx) => stateOf(ctx.self.id),
    recover: (_disk, ctx) => stateOf(nextIncarnation(ctx)),
    start: (_state, ctx) => ctx.spawn(producing(settings, ctx)),
  });
}

function settingsOf(options: TransactionalProducerOptions): Settings {
  const { brokers, transactions, partitions, transactionalId, messages = 3, abortShare = 0, until } = options;
  const where = 'transactionalProducer';
  if (partitions.length === 0)
    throw new ConfigError(`${where}.partitions`, partitions, 'a non-empty list of partitions');
  wholeNumber(messages, `${where}.messages`);
  numberWithin(abortShare, `${where}.abortShare`, { min: 0, max: 1 });
  const every = compile(options.every ?? exponential({ mean: ms(50) }), `${where}.every`);
  if (!(every.mean > 0)) throw new ConfigError(`${where}.every`, options.every, 'a distribution with a mean above 0');
  return {
    brokers,
    transactions,
    partitions,
    transactionalId,
    messages,
    every,
    abortShare,
    until: until === undefined ? Infinity : parseDuration(until, `${where}.until`),
  };
}

function* producing(settings: Settings, ctx: ProducerContext): Flow {
  const { transactionalId = ctx.self.id, every, until } = settings;
  let name: TransactionName | undefined;
  for (;;) {
    name ??= yield* newInstance(transactionalId, settings, ctx);
    yield* ctx.sleep(every.sample(ctx.random));
    if (ctx.clock.monotonic >= until) return;
    name = yield* produced(name, settings, ctx);
  }
}

/** Runs one transaction. Returns the name of the next one, or undefined if this instance was fenced. */
function* produced(name: TransactionName, settings: Settings, ctx: ProducerContext): Flow<TransactionName | undefined> {
  const { partitions, messages, abortShare } = settings;
  const transaction = new LogTransaction(name, settings, ctx);
  const outcome = ctx.random.chance(abortShare) ? 'abort' : 'commit';
  const operations: number[] = [];
  // Until the commit is requested, any failure is definite.
  let asked = false;
  try {
    for (let n = 1; n <= messages; n++) {
      const partition = ctx.random.pick(partitions);
      const id = ctx.update((state) => `${state.session}.${++state.published}`);
      operations.push(ctx.invoked({ f: 'publish', key: partition, input: id }, `${n}`));
      yield* transaction.write(partition, { id, key: id, body: null });
    }
    asked = outcome === 'commit';
    const next = yield* transaction.end(outcome);
    for (const operation of operations) ctx.completed(operation, asked ? 'ok' : 'fail');
    ctx.update((state) => void (asked ? state.committed++ : state.aborted++));
    return next;
  } catch (error) {
    if (!(error instanceof CallError)) throw error;
    const unknown = asked && !error.definite;
    for (const operation of operations) ctx.completed(operation, unknown ? 'info' : 'fail', error.code);
    if (!unknown) ctx.update((state) => void state.aborted++);
    return undefined;
  }
}
