/**
 * A producer whose messages come in transactions (KIP-98): those of one transaction, in whatever partitions, are seen all or not at all by consumers with
 * isolation `committed`.
 *
 * After a crash, and when another instance of its transactional id has shut it out, it begins anew as a new instance; what it had not committed is
 * aborted then. Two nodes with one transactional id shut each other out in turn: give each its own.
 */
import {
  CallError,
  checkOptions,
  compile,
  ConfigError,
  defineActor,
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
} from '../../sim/index.ts';
import { nextLife } from '../base/next-incarnation.ts';
import { LogTransaction, newInstance, type TransactionParties } from './log-transaction.ts';
import { nobodyKnown, type KnowsLeaders } from './partition-leaders.ts';
import type { TransactionName } from './partition-transactions.ts';

export interface TransactionalProducerState extends KnowsLeaders {
  /** Names this producer until it crashes. */
  session: string;
  published: number;
  committed: number;
  aborted: number;
}

export interface TransactionalProducerOptions extends TransactionParties {
  readonly partitions: readonly string[];
  /** Default: the name of its node. */
  readonly transactionalId?: string;
  /** Messages in a transaction, one after the other to a partition drawn for each. Default 3. */
  readonly messages?: number;
  /** Time between two transactions. Default exponential with mean 50 ms. */
  readonly every?: Distribution;
  /** Share of the transactions that it aborts itself, 0 to 1. Default 0. */
  readonly abortShare?: number;
  /** No transaction begins after that, on its own clock. Default: goes on for ever. */
  readonly until?: Duration;
}

const TRANSACTIONAL_PRODUCER_OPTIONS: OptionFields<TransactionalProducerOptions> = {
  brokers: 'a list of brokers',
  transactions: 'the node of a transaction coordinator',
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
 * Records each message as an operation `publish` on its partition, with the message's id as input: `ok` when its transaction is committed, `fail` when it is
 * aborted. Throws ConfigError naming the option.
 */
export function transactionalProducer(
  options: TransactionalProducerOptions,
): Actor<TransactionalProducerState, Record<never, never>> {
  checkOptions(options, TRANSACTIONAL_PRODUCER_OPTIONS, 'transactionalProducer');
  const settings = settingsOf(options);
  const stateOf = (session: string): TransactionalProducerState => ({
    ...nobodyKnown(),
    session,
    published: 0,
    committed: 0,
    aborted: 0,
  });
  return defineActor<TransactionalProducerState, Record<never, never>>({
    role: 'producer',
    init: (ctx) => stateOf(ctx.self.id),
    recover: (_disk, ctx) => stateOf(nextLife(ctx)),
    start: (_state, ctx) => ctx.spawn(producing(settings, ctx)),
  });
}

function settingsOf(options: TransactionalProducerOptions): Settings {
  const { brokers, transactions, partitions, transactionalId, messages = 3, abortShare = 0, until } = options;
  const where = 'transactionalProducer';
  if (partitions.length === 0) throw new ConfigError(`${where}.partitions`, partitions, 'a list of one name at least');
  wholeNumber(messages, `${where}.messages`);
  numberWithin(abortShare, `${where}.abortShare`, { least: 0, most: 1 });
  const every = compile(options.every ?? exponential({ mean: ms(50) }), `${where}.every`);
  if (!(every.mean > 0)) throw new ConfigError(`${where}.every`, options.every, 'a distribution with a mean above 0');
  return {
    ...{ brokers, transactions, partitions, transactionalId, messages, every, abortShare },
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

/** One transaction; returns the name of the next, or undefined when this instance is shut out. */
function* produced(name: TransactionName, settings: Settings, ctx: ProducerContext): Flow<TransactionName | undefined> {
  const { partitions, messages, abortShare } = settings;
  const transaction = new LogTransaction(name, settings, ctx);
  const outcome = ctx.random.chance(abortShare) ? 'abort' : 'commit';
  const operations: number[] = [];
  // Before it asks for the commit nothing can have been committed.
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
