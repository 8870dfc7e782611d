/** Isolation levels as checks of a scenario: the operations `txn` are judged, others are left out. */
import { checkOptions } from '../../base/options.ts';
import type { Check } from '../core/check.ts';
import { noneAnswered, nothingJudged } from '../core/not-evaluated.ts';
import { checkTransactions } from './check-transactions.ts';
import type { Level } from './levels.ts';
import { TRANSACTION_OPTIONS, type TransactionOptions } from './observations.ts';

/** The transactions are isolated as `level` promises. */
export function isolation(level: Level, options: TransactionOptions = {}): Check {
  checkOptions(options, TRANSACTION_OPTIONS, 'isolation');
  return {
    name: level,
    kind: 'history',
    promise: `transactions show no anomaly that ${level} forbids`,
    begin: (view) => ({
      finish() {
        if (!view.operations.some(({ f }) => f === 'txn'))
          return nothingJudged({ name: level, kind: 'history' }, noneAnswered(['txn'], view.operations));
        const { status, message, witness, weakest, refuted } = checkTransactions(view.operations, level, options);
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

/** All transactions in one order (PL-3). */
export const serializable = (options?: TransactionOptions): Check => isolation('serializable', options);

/** All transactions in one order that also keeps real time. */
export const strictSerializable = (options?: TransactionOptions): Check => isolation('strict serializable', options);

/** Each transaction reads from one snapshot, and of two that run at once and write one key, one fails (PL-SI). */
export const snapshotIsolation = (options?: TransactionOptions): Check => isolation('snapshot isolation', options);

/** Nobody reads what is not committed, or not the last that its transaction wrote (PL-2). */
export const readCommitted = (options?: TransactionOptions): Check => isolation('read committed', options);
