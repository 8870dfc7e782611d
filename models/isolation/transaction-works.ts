/** Transactions for clients to do: lists that a checker can judge, counters, and a bank. */
import {
  checkOptions,
  ConfigError,
  oneOf,
  shareOf,
  wholeNumber,
  type Flow,
  type OptionFields,
} from '../../sim/index.ts';
import type { OpenTransaction } from './open-transaction.ts';
import type { NextTransaction } from './transaction-client.ts';

export interface ListTransactionsOptions {
  /** Rows with lists. Default x, y and z. */
  readonly keys?: readonly string[];
  /** Most statements in a transaction, at least 2. Default 4. */
  readonly statements?: number;
}

const LISTS: OptionFields<ListTransactionsOptions> = { keys: true, statements: true };

type Micro = readonly ['r' | 'append', string, unknown];

/** Reads lists and appends to them, as operations `txn` for the isolation checks: `serializable()`, `snapshotIsolation()`, … */
export function listTransactions(options: ListTransactionsOptions = {}): NextTransaction {
  checkOptions(options, LISTS, 'listTransactions');
  const { keys = ['x', 'y', 'z'], statements = 4 } = options;
  if (keys.length === 0) throw new ConfigError('listTransactions.keys', keys, 'at least one key');
  wholeNumber(statements, 'listTransactions.statements', { least: 2 });
  return (random, name) => {
    const input = Array.from({ length: 2 + random.int(statements - 1) }, (_, i): Micro => {
      const key = random.pick(keys);
      return random.chance(0.5) ? ['r', key, null] : ['append', key, `${name}.${i + 1}`];
    });
    return {
      f: 'txn',
      input,
      *run(transaction: OpenTransaction): Flow<readonly Micro[]> {
        const output: Micro[] = [];
        for (const micro of input) {
          const [f, key, value] = micro;
          if (f === 'r') output.push([f, key, yield* transaction.read(key)]);
          else {
            yield* transaction.execute({ op: 'write', key, append: value });
            output.push(micro);
          }
        }
        return output;
      },
    };
  };
}

/**
 * How a counter is increased: `read then write` in two statements, the same after a `locking read`, by `compare and set`, or by an `atomic`
 * statement.
 */
export type IncrementBy = 'read then write' | 'locking read' | 'compare and set' | 'atomic';

/** Increases the row `key` by one, as operations `increment`; the output is the new value. */
export function increments(by: IncrementBy = 'read then write', key = 'counter'): NextTransaction {
  oneOf(by, ['read then write', 'locking read', 'compare and set', 'atomic'], 'increments.by');
  return () => ({
    f: 'increment',
    key,
    input: 1,
    *run(transaction): Flow<unknown> {
      if (by === 'atomic') return (yield* transaction.execute({ op: 'write', key, add: 1 }))[0]?.[1];
      const value = yield* transaction.read(key, by === 'locking read' ? 'exclusive' : undefined);
      const next = (typeof value === 'number' ? value : 0) + 1;
      const from = by === 'compare and set' ? { from: value } : {};
      const written = yield* transaction.execute({ op: 'write', key, value: next, ...from });
      // Only another transaction is sure to see what has changed.
      return written.length > 0 ? next : transaction.again('the value has changed');
    },
  });
}

export interface TransfersOptions {
  /** Rows that hold money, at least 2. */
  readonly accounts: readonly string[];
  /** Most that is moved at once. Default 10. */
  readonly most?: number;
  /** Share of the transactions that add up all accounts, 0…1. They are as long as the bank is large. Default 0.5. */
  readonly reports?: number;
}

const TRANSFERS: OptionFields<TransfersOptions> = {
  accounts: 'a list of at least two accounts',
  most: true,
  reports: true,
};

/**
 * A bank: some transactions move money between two accounts (`transfer`), the others add up all accounts (`total`). The sum never changes, and
 * whoever reads another one has not seen one state of the bank.
 */
export function transfers(options: TransfersOptions): NextTransaction {
  checkOptions(options, TRANSFERS, 'transfers');
  const { accounts, most = 10, reports = 0.5 } = options;
  if (accounts.length < 2) throw new ConfigError('transfers.accounts', accounts, 'a list of at least two accounts');
  wholeNumber(most, 'transfers.most');
  shareOf(reports, 'transfers.reports');
  return (random) => {
    if (random.chance(reports)) {
      return {
        f: 'total',
        *run(transaction): Flow<number> {
          let total = 0;
          for (const account of accounts) total += Number(yield* transaction.read(account));
          return total;
        },
      };
    }
    const from = random.int(accounts.length);
    const to = (from + 1 + random.int(accounts.length - 1)) % accounts.length;
    const amount = 1 + random.int(most);
    const [giver, taker] = [accounts[from] as string, accounts[to] as string];
    return {
      f: 'transfer',
      input: { from: giver, to: taker, amount },
      *run(transaction): Flow {
        const held = Number(yield* transaction.read(giver));
        if (held < amount) return;
        yield* transaction.write(giver, held - amount);
        yield* transaction.write(taker, Number(yield* transaction.read(taker)) + amount);
      },
    };
  };
}
