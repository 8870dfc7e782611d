/**
 * Clients of a transactional store: each does one transaction at a time, and does it again when the store has aborted it.
 *
 * A transaction is one operation of the history, with all its attempts. It is recorded as `fail` when it certainly has no effect, and as `info`
 * when the answer to its commit is missing: then it is not tried again.
 */
import {
  checkOptions,
  compile,
  ConfigError,
  defineActor,
  exponential,
  fullJitter,
  ms,
  parseDuration,
  parsePeriod,
  wholeNumber,
} from '../../sim/index.ts';
import type {
  Actor,
  Context,
  Distribution,
  Duration,
  Flow,
  Invocation,
  NodeRef,
  OptionFields,
  RandomStream,
} from '../../sim/index.ts';
import { oneAtATime } from '../base/sequential-loop.ts';
import { transact, type OpenTransaction } from './open-transaction.ts';
import type { TransactionalStoreProtocol } from './store-protocol.ts';

/** A transaction to be done: how the history calls it, and what it does. */
export interface TransactionWork extends Invocation {
  /** Runs once for each attempt. What it returns is the operation's output. */
  run(transaction: OpenTransaction): Flow<unknown>;
}

/** Chooses the next transaction. `name` is unique in the run. */
export type NextTransaction = (random: RandomStream, name: string) => TransactionWork;

export interface TransactionClientOptions {
  readonly store: NodeRef<TransactionalStoreProtocol>;
  /** What is done, such as `listTransactions()` or `increments()`. */
  readonly work: NextTransaction;
  /** Attempts of a transaction that the store aborts, at least 1. Default 10. */
  readonly attempts?: number;
  /** How long a statement may take, above 0. Default 2 s. */
  readonly deadline?: Duration;
  /** Time between two transactions. Default exponential with mean 20 ms. */
  readonly think?: Distribution;
  /** No transaction begins after that, on the client's own clock. Default: goes on for ever. */
  readonly until?: Duration;
}

const CLIENT_OPTIONS: OptionFields<TransactionClientOptions> = {
  store: 'a transactional store',
  work: 'a function that says what to do, such as listTransactions()',
  attempts: true,
  deadline: true,
  think: true,
  until: true,
};

export interface TransactionClientState {
  /** Transactions begun in all lives. */
  begun: number;
}

/** The actor. Counters: attempts, retries. Throws ConfigError. */
export function transactionClient(
  options: TransactionClientOptions,
): Actor<TransactionClientState, Record<never, never>> {
  checkOptions(options, CLIENT_OPTIONS, 'transactionClient');
  const { store, work, attempts = 10 } = options;
  if (typeof store?.id !== 'string') throw new ConfigError('transactionClient.store', store, 'a node');
  wholeNumber(attempts, 'transactionClient.attempts');
  const deadline = parsePeriod(options.deadline ?? '2s', 'transactionClient.deadline');
  const until = options.until === undefined ? Infinity : parseDuration(options.until, 'transactionClient.until');
  const pause = compile(options.think ?? exponential({ mean: ms(20) }), 'transactionClient.think');
  const backoff = fullJitter({ attempts, base: ms(5), cap: ms(200) });

  function* perform(session: string, ctx: Context<TransactionClientState>): Flow {
    const n = ctx.update((state) => ++state.begun);
    const { run, ...invocation } = work(ctx.random, `${session}.${n}`);
    const id = ctx.invoked(invocation);
    let wait = 0;
    for (let attempt = 1, age: number | undefined; ; attempt++) {
      ctx.count('attempts');
      const end = yield* transact(ctx, store, run, age === undefined ? { deadline } : { deadline, age });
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

  return defineActor<TransactionClientState, Record<never, never>>({
    role: 'client',
    init: () => ({ begun: 0 }),
    start(_state, ctx) {
      const session = `${ctx.self.id}~${ctx.random.uint32().toString(36)}`;
      ctx.spawn(oneAtATime({ pause, until }, ctx, () => perform(session, ctx)));
    },
  });
}
