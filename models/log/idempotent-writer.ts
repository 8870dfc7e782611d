/**
 * An idempotent producer (KIP-98) that writes messages sequentially. Each message is stored once, however often it is
 * retried.
 */
import { byName, CallError, ms, reject, type Context, type Flow, type Micros, type Op } from '../../sim/index.ts';
import { attempt } from '../base/attempt.ts';
import type { Acks } from './log-protocol.ts';
import type { LogMessage } from './log-record.ts';
import { askAllForLeaders, findLeader, RETRY_BACKOFF, type Brokers, type LeaderCache } from './partition-leaders.ts';
import type { TransactionName } from './partition-transactions.ts';

/** The timeout for one attempt. It exceeds the brokers' `requestTimeout`. */
export const ATTEMPT_TIMEOUT: Micros = ms(1_500);

/** The error codes that a retry cannot fix. */
const FINAL = ['producer-fenced', 'invalid-transaction-state', 'out-of-order-sequence', 'duplicate-sequence'];

/**
 * Retries a request until it succeeds.
 * @throws CallError on a non-retryable error. The error is `definite` if no attempt can have had an effect.
 */
export function* retryUntilFinal<T>(ask: () => Op<T> | Flow<T>, ctx: Pick<Context, 'sleep'>): Flow<T> {
  for (let definite = true; ; yield* ctx.sleep(RETRY_BACKOFF)) {
    try {
      return yield* ask();
    } catch (error) {
      if (!(error instanceof CallError)) throw error;
      definite &&= error.definite;
      const { kind, code, message, detail } = error;
      if (FINAL.includes(code)) throw new CallError(kind, code, message, definite, detail);
    }
  }
}

/** Repeats the attempts to write one message. */
type Retry = (produce: () => Flow, ctx: Pick<Context, 'sleep'>) => Flow;

export type NewMessage = Pick<LogMessage, 'id' | 'key' | 'body'>;

export class IdempotentWriter<S extends LeaderCache> {
  readonly #producerId: string;
  readonly #brokers: Brokers;
  readonly #ctx: Context<S>;
  readonly #transaction: TransactionName | undefined;
  readonly #timeout: Micros;
  /** The next sequence number for each partition. */
  readonly #sequences: Record<string, number> = byName();

  /** `producerId` must be new, because the leader treats a known id and sequence number as a duplicate. */
  constructor(
    producerId: string,
    brokers: Brokers,
    ctx: Context<S>,
    transaction?: TransactionName,
    timeout: Micros = ATTEMPT_TIMEOUT,
  ) {
    this.#producerId = producerId;
    this.#brokers = brokers;
    this.#ctx = ctx;
    this.#transaction = transaction;
    this.#timeout = timeout;
  }

  /**
   * Writes a message and waits until all in-sync replicas have it.
   * @throws CallError if the partition permanently rejects it.
   */
  *write(partition: string, { id, key, body }: NewMessage, acks: Acks = 'all', retry: Retry = retryUntilFinal): Flow {
    const sequence = this.#sequences[partition] ?? 0;
    this.#sequences[partition] = sequence + 1;
    const stamp = { producerId: this.#producerId, sequence };
    const transaction = this.#transaction;
    const message = { id, key, body, stamp, ...(transaction !== undefined && { transaction }) };
    // Nothing waits for the one attempt, but its failure refreshes the leaders, as a broken connection does in Kafka.
    if (acks === 'none') this.#ctx.spawn(attempt(this.#produce(partition, message, acks)));
    else yield* retry(() => this.#produce(partition, message, acks), this.#ctx);
  }

  /** Returns whether this writer has written to the partition. */
  knows(partition: string): boolean {
    return this.#sequences[partition] !== undefined;
  }

  *#produce(partition: string, message: LogMessage, acks: Acks): Flow {
    const leader = yield* findLeader(partition, this.#brokers, this.#ctx);
    if (leader === undefined) throw reject('no-leader', `${partition} has no leader`);
    try {
      yield* this.#ctx.call(leader, 'produce', { partition, message, acks }, { timeout: this.#timeout });
    } catch (error) {
      yield* askAllForLeaders(this.#brokers, this.#ctx);
      throw error;
    }
  }
}
