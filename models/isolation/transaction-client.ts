/**
 * A client of a transactional store. It runs one transaction at a time, and retries a transaction that the store
 * aborts.
 *
 * All attempts of a transaction form one operation in the history. It is recorded as `fail` if it definitely had no
 * effect. It is recorded as `info`, and not retried, if the response to its commit is lost.
 */
import {
  checkOptions,
  compile,
  ConfigError,
  defineModel,
  exponential,
  fullJitter,
  ms,
  parseDuration,
  parsePeriod,
  wholeNumber,
  type Actor,
  type Context,
  type Distribution,
  type Duration,
  type Flow,
  type Invocation,
  type Micros,
  type NodeRef,
  type OptionFields,
  type RandomStream,
  type RetryPolicy,
} from '../../sim/internal.ts';
import { sequentialLoop } from '../base/sequential-loop.ts';
import { transact, type OpenTransaction } from './open-transaction.ts';
import type { TransactionalStoreProtocol } from './store-protocol.ts';

/** A transaction to run: its entry in the history, and its code. */
export interface TransactionWork extends Invocation {
  /** Runs once per attempt. Its return value is the operation's output. */
  run(transaction: OpenTransaction): Flow<unknown>;
}

/** Chooses the next transaction. `name` is unique in the run. */
export type NextTransaction = (random: RandomStream, name: string) => TransactionWork;

export interface TransactionClientOptions {
  /** The database that runs the transactions. */
  readonly store: NodeRef<TransactionalStoreProtocol>;
  /** The workload, such as `listTransactions()` or `increments()`. */
  readonly work: NextTransaction;
  /**
   * The maximum number of attempts if the store aborts a transaction. At least 1.
   * @defaultValue `10`
   */
  readonly attempts?: number;
  /**
   * The timeout for each statement. Must be positive.
   * @defaultValue `'2s'`
   */
  readonly timeout?: Duration;
  /**
   * The think time between transactions.
   * @defaultValue Exponential with a mean of 20 ms.
   */
  readonly think?: Distribution;
  /**
   * The time, on the client's own clock, after which it starts no new transaction.
   * @defaultValue No limit.
   */
  readonly until?: Duration;
}

const CLIENT_OPTIONS: OptionFields<TransactionClientOptions> = {
  store: 'a transactional store',
  work: 'a function that generates transactions, such as listTransactions()',
  attempts: true,
  timeout: true,
  think: true,
  until: true,
};

export interface TransactionClientState {
  /** The number of transactions started. */
  begun: number;
}

interface Settings extends Required<Pick<TransactionClientOptions, 'store' | 'work' | 'attempts'>> {
  readonly timeout: Micros;
  readonly backoff: RetryPolicy;
}

/**
 * Creates a client that runs a transactional workload, and retries aborted transactions with exponential backoff.
 *
 * Counters: `attempts`, `retries`.
 *
 * @throws ConfigError if an option is invalid.
 */
export function transactionClient(
  options: TransactionClientOptions,
): Actor<TransactionClientState, Record<never, never>> {
  checkOptions(options, CLIENT_OPTIONS, 'transactionClient');
  const { store, work, attempts = 10 } = options;
  if (typeof store?.id !== 'string') throw new ConfigError('transactionClient.store', store, 'a node');
  wholeNumber(attempts, 'transactionClient.attempts');
  const timeout = parsePeriod(options.timeout ?? '2s', 'transactionClient.timeout');
  const until = options.until === undefined ? Infinity : parseDuration(options.until, 'transactionClient.until');
  const pause = compile(options.think ?? exponential({ mean: ms(20) }), 'transactionClient.think');
  const backoff = fullJitter({ attempts, base: ms(5), cap: ms(200) });
  const settings: Settings = { store, work, attempts, timeout, backoff };
  return defineModel<TransactionClientState, Record<never, never>>({
    role: 'client',
    init: () => ({ begun: 0 }),
    start(_state, ctx) {
      const session = `${ctx.self.id}~${ctx.random.uint32().toString(36)}`;
      ctx.spawn(sequentialLoop({ pause, until }, ctx, () => perform(settings, session, ctx)));
    },
  });
}

function* perform(
  { store, work, attempts, timeout, backoff }: Settings,
  session: string,
  ctx: Context<TransactionClientState>,
): Flow {
  const n = ctx.update((state) => ++state.begun);
  const { run, ...invocation } = work(ctx.random, `${session}.${n}`);
  const id = ctx.invoked(invocation);
  let wait = 0;
  for (let attempt = 1, age: number | undefined; ; attempt++) {
    ctx.count('attempts');
    const end = yield* transact(ctx, store, run, age === undefined ? { timeout } : { timeout, age });
    if (end.outcome === 'ok') {
      ctx.completed(id, 'ok', end.result, store as NodeRef);
      return;
    }
    if (!end.isAborted || attempt === attempts) {
      ctx.completed(id, end.outcome, end.why);
      return;
    }
    ctx.count('retries');
    age = end.age;
    wait = backoff.delay(attempt, wait, ctx.random);
    yield* ctx.sleep(wait);
  }
}
