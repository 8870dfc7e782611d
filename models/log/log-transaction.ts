/**
 * The producer side of a transaction (KIP-98): it writes to partitions, then commits or aborts.
 *
 * Every request is retried until it succeeds or fails permanently. A permanent failure ends the transaction, and the
 * producer must start a new instance. Simplification: the producer waits for each message before it sends the next.
 */
import type { Context, Flow, MessageOf, Op, Payload, Reply } from '../../sim/index.ts';
import type { CoordinatorRef } from './group-coordinator.ts';
import type { Offsets } from './group-state.ts';
import { ATTEMPT_TIMEOUT, IdempotentWriter, retryUntilFinal, type NewMessage } from './idempotent-writer.ts';
import type { Brokers, LeaderCache } from './partition-leaders.ts';
import { nameOf, type TransactionName, type TransactionOutcome } from './partition-transactions.ts';
import type { TransactionCoordinatorProtocol, TransactionCoordinatorRef } from './transaction-coordinator.ts';

export interface TransactionParties {
  /** The brokers of the cluster. */
  readonly brokers: Brokers;
  /** The `transactionCoordinator` node. */
  readonly transactions: TransactionCoordinatorRef;
}

/**
 * Starts a new instance of a transactional id, which fences all earlier ones. Returns the name of its first
 * transaction.
 */
export function* newInstance(
  transactionalId: string,
  { transactions }: Pick<TransactionParties, 'transactions'>,
  ctx: Pick<Context, 'sleep' | 'call'>,
): Flow<TransactionName> {
  const ask = (): Op<{ readonly epoch: number }> =>
    ctx.call(transactions, 'initProducer', { transactionalId }, { timeout: ATTEMPT_TIMEOUT });
  const { epoch } = yield* retryUntilFinal(ask, ctx);
  return { transactionalId, epoch };
}

export class LogTransaction<S extends LeaderCache> {
  readonly #name: TransactionName;
  readonly #transactions: TransactionCoordinatorRef;
  readonly #writer: IdempotentWriter<S>;
  readonly #ctx: Context<S>;

  constructor(name: TransactionName, { brokers, transactions }: TransactionParties, ctx: Context<S>) {
    this.#name = name;
    this.#transactions = transactions;
    this.#writer = new IdempotentWriter(nameOf(name), brokers, ctx, name);
    this.#ctx = ctx;
  }

  /**
   * Writes a message and waits until all in-sync replicas have it.
   * @throws CallError if the transaction has ended.
   */
  *write(partition: string, message: NewMessage): Flow {
    if (!this.#writer.knows(partition))
      yield* this.#ask('addToTransaction', { ...this.#name, partitions: [partition] });
    yield* this.#writer.write(partition, message);
  }

  /**
   * Adds a consumer group's offsets to the transaction.
   * @throws CallError if the transaction has ended.
   */
  *commitOffsets(request: { readonly group: string } & Offsets, coordinator: CoordinatorRef): Flow {
    yield* this.#ask('addToTransaction', { ...this.#name, groups: [request.group] });
    const all = { ...request, transaction: this.#name };
    yield* retryUntilFinal(
      () => this.#ctx.call(coordinator, 'commitInTransaction', all, { timeout: ATTEMPT_TIMEOUT }),
      this.#ctx,
    );
  }

  /**
   * Commits or aborts, and returns the name of the next transaction once the outcome is final.
   * @throws CallError if the transaction has already ended.
   */
  *end(outcome: TransactionOutcome): Flow<TransactionName> {
    const { epoch } = yield* this.#ask('endTransaction', { ...this.#name, outcome });
    return { ...this.#name, epoch };
  }

  #ask<M extends MessageOf<TransactionCoordinatorProtocol>>(
    message: M,
    request: Payload<TransactionCoordinatorProtocol, M>,
  ): Flow<Reply<TransactionCoordinatorProtocol, M>> {
    return retryUntilFinal(
      () => this.#ctx.call(this.#transactions, message, request, { timeout: ATTEMPT_TIMEOUT }),
      this.#ctx,
    );
  }
}
