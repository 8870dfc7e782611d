/**
 * A double-entry ledger (Pacioli 1494). Every entry moves money between accounts, so the balances always sum to 0.
 * Posting is idempotent: a second entry with the same id has no effect.
 */
import { ConfigError } from '../../sim/index.ts';

/** Maps each account to the amount that it receives. The amount is negative if the account pays. */
export type Postings = Readonly<Record<string, number>>;

export interface LedgerEntry {
  readonly id: string;
  readonly postings: Postings;
}

export interface Ledger {
  balances: Map<string, number>;
  /** The ids of all posted entries. */
  entries: Set<string>;
}

/** Creates an empty double-entry ledger. */
export const emptyLedger = (): Ledger => ({ balances: new Map(), entries: new Set() });

/**
 * Posts an entry to the ledger. Returns false if it was already posted.
 * @throws ConfigError unless the amounts are integers that sum to 0.
 */
export function postEntry({ balances, entries }: Ledger, { id, postings }: LedgerEntry): boolean {
  const amounts = Object.entries(postings);
  let sum = 0;
  for (const [account, amount] of amounts) {
    if (!Number.isSafeInteger(amount)) throw new ConfigError(`entry ${id}: ${account}`, amount, 'an integer');
    sum += amount;
  }
  if (sum !== 0) throw new ConfigError(`entry ${id}`, postings, 'amounts that add up to 0');
  if (entries.has(id)) return false;
  entries.add(id);
  for (const [account, amount] of amounts) balances.set(account, (balances.get(account) ?? 0) + amount);
  return true;
}

/** Returns the sum of all balances, which is 0 unless a balance was modified directly. */
export function sumOfBalances({ balances }: Ledger): number {
  let sum = 0;
  for (const balance of balances.values()) sum += balance;
  return sum;
}
