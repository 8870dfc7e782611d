/** Isolation levels as scenario checks. They consider `txn` operations and ignore all others. */
import { checkOptions } from '../../base/options.ts';
import type { Check } from '../core/check.ts';
import { noneSucceeded, notEvaluated } from '../core/not-evaluated.ts';
import { checkTransactions } from './check-transactions.ts';
import type { Level } from './levels.ts';
import { TRANSACTION_OPTIONS, type TransactionOptions } from './observations.ts';

/**
 * Checks that transactions satisfy an isolation level, by looking for the anomalies that it forbids, in the style of
 * Elle.
 */
export function isolation(level: Level, options: TransactionOptions = {}): Check {
  checkOptions(options, TRANSACTION_OPTIONS, 'isolation');
  return {
    name: level,
    kind: 'history',
    promise: `transactions show no anomaly that ${level} forbids`,
    begin: (view) => ({
      finish() {
        const { status, message, witness, weakest, refuted } = checkTransactions(view.operations, level, options);
        if (status !== 'violated' && !view.operations.some(({ f, outcome }) => f === 'txn' && outcome === 'ok'))
          return notEvaluated({ name: level, kind: 'history' }, noneSucceeded(['txn'], view.operations));
        const facts = { ...witness?.facts, weakest, refuted };
        return {
          check: level,
          kind: 'history',
          status,
          message,
          ...(witness === undefined ? {} : { witness: { ...witness, facts } }),
        };
      },
    }),
  };
}

/** Checks serializability (PL-3): the transactions are equivalent to some serial order. */
export const serializable = (options?: TransactionOptions): Check => isolation('serializable', options);

/** Checks strict serializability: the transactions are equivalent to a serial order that respects real time. */
export const strictSerializable = (options?: TransactionOptions): Check => isolation('strict serializable', options);

/**
 * Checks snapshot isolation (PL-SI): each transaction reads from one snapshot, and two concurrent transactions that
 * write the same key do not both commit.
 */
export const snapshotIsolation = (options?: TransactionOptions): Check => isolation('snapshot isolation', options);

/** Checks read committed isolation (PL-2): no transaction reads an uncommitted or intermediate value. */
export const readCommitted = (options?: TransactionOptions): Check => isolation('read committed', options);
