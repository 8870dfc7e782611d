/** Transactional workloads: list-append for the isolation checks, counters, and bank transfers. */
import {
  checkOptions,
  ConfigError,
  oneOf,
  checkFraction,
  wholeNumber,
  type Flow,
  type OptionFields,
} from '../../sim/internal.ts';
import type { OpenTransaction } from './open-transaction.ts';
import type { NextTransaction } from './transaction-client.ts';

export interface ListTransactionsOptions {
  /**
   * The keys of the rows that hold the lists.
   * @defaultValue `['x', 'y', 'z']`
   */
  readonly keys?: readonly string[];
  /**
   * The maximum number of statements in a transaction. At least 2.
   * @defaultValue `4`
   */
  readonly statements?: number;
}

const LISTS: OptionFields<ListTransactionsOptions> = { keys: true, statements: true };

type Micro = readonly ['r' | 'append', string, unknown];

/**
 * Creates a list-append workload. Its transactions are recorded as `txn` operations, which isolation checks such as
 * `serializable()` and `snapshotIsolation()` analyse.
 */
export function listTransactions(options: ListTransactionsOptions = {}): NextTransaction {
  checkOptions(options, LISTS, 'listTransactions');
  const { keys = ['x', 'y', 'z'], statements = 4 } = options;
  if (keys.length === 0) throw new ConfigError('listTransactions.keys', keys, 'at least one key');
  wholeNumber(statements, 'listTransactions.statements', { min: 2 });
  return (random, name) => {
    const input: Micro[] = [];
    const length = 2 + random.int(statements - 1);
    for (let i = 1; i <= length; i++) {
      const key = random.pick(keys);
      input.push(random.chance(0.5) ? ['r', key, null] : ['append', key, `${name}.${i}`]);
    }
    return { f: 'txn', input, run: (transaction) => runMicros(transaction, input) };
  };
}

function* runMicros(transaction: OpenTransaction, input: readonly Micro[]): Flow<readonly Micro[]> {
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
}

/**
 * The way to increment a counter: a plain read followed by a write, a locking read followed by a write, a
 * compare-and-set, or one atomic statement.
 */
export type IncrementBy = 'read then write' | 'locking read' | 'compare and set' | 'atomic';

/**
 * Creates a workload that increments the row `key` by one. It records `increment` operations whose output is the new
 * value.
 */
export function increments(by: IncrementBy = 'read then write', key = 'counter'): NextTransaction {
  oneOf(by, ['read then write', 'locking read', 'compare and set', 'atomic'], 'increments.by');
  function* run(transaction: OpenTransaction): Flow<unknown> {
    if (by === 'atomic') return (yield* transaction.execute({ op: 'write', key, add: 1 }))[0]?.[1];
    const value = yield* transaction.read(key, by === 'locking read' ? 'exclusive' : undefined);
    const next = (typeof value === 'number' ? value : 0) + 1;
    const from = by === 'compare and set' ? { from: value } : {};
    const written = yield* transaction.execute({ op: 'write', key, value: next, ...from });
    // Retry in a new transaction, because this one's snapshot may never show the new value.
    return written.length > 0 ? next : transaction.again('the value has changed');
  }
  return () => ({ f: 'increment', key, input: 1, run });
}

export interface TransfersOptions {
  /** The keys of the account rows. At least 2. */
  readonly accounts: readonly string[];
  /**
   * The maximum amount of one transfer.
   * @defaultValue `10`
   */
  readonly maxAmount?: number;
  /**
   * The fraction of transactions that sum all accounts, from 0 to 1. Their length grows with the number of accounts.
   * @defaultValue `0.5`
   */
  readonly reports?: number;
}

const TRANSFERS: OptionFields<TransfersOptions> = {
  accounts: 'a list of at least two accounts',
  maxAmount: true,
  reports: true,
};

/**
 * Creates a bank workload, in which `transfer` transactions move money between two accounts and `total` transactions
 * sum all accounts. The true sum never changes, so any other total reveals an inconsistent read.
 */
export function transfers(options: TransfersOptions): NextTransaction {
  checkOptions(options, TRANSFERS, 'transfers');
  const { accounts, maxAmount = 10, reports = 0.5 } = options;
  if (accounts.length < 2) throw new ConfigError('transfers.accounts', accounts, 'a list of at least two accounts');
  wholeNumber(maxAmount, 'transfers.maxAmount');
  checkFraction(reports, 'transfers.reports');
  return (random) => {
    if (random.chance(reports)) return { f: 'total', run: (transaction) => sumOf(transaction, accounts) };
    const from = random.int(accounts.length);
    const to = (from + 1 + random.int(accounts.length - 1)) % accounts.length;
    const amount = 1 + random.int(maxAmount);
    const payer = accounts[from] as string;
    const payee = accounts[to] as string;
    return {
      f: 'transfer',
      input: { from: payer, to: payee, amount },
      run: (transaction) => transfer(transaction, payer, payee, amount),
    };
  };
}

function* sumOf(transaction: OpenTransaction, accounts: readonly string[]): Flow<number> {
  let total = 0;
  for (const account of accounts) total += Number(yield* transaction.read(account));
  return total;
}

function* transfer(transaction: OpenTransaction, payer: string, payee: string, amount: number): Flow {
  const held = Number(yield* transaction.read(payer));
  if (held < amount) return;
  yield* transaction.write(payer, held - amount);
  yield* transaction.write(payee, Number(yield* transaction.read(payee)) + amount);
}
