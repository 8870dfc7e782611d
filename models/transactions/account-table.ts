/**
 * The resource that transactions change: accounts whose balances never go below zero. A transaction holds an exclusive
 * lock on each of its accounts from its vote until the decision. A participant votes no instead of waiting for a lock,
 * so there are no deadlocks.
 */
import type { AccountChange } from './commit-protocol.ts';

export interface AccountTable {
  balances: Record<string, number>;
  /** The transaction that holds the lock on each account. */
  locks: Record<string, string>;
}

/** Returns the reason why the changes cannot be prepared, or undefined if they can. */
export function obstacle({ balances, locks }: AccountTable, changes: readonly AccountChange[]): string | undefined {
  for (const { account, by } of changes) {
    const balance = balances[account];
    if (balance === undefined) return `there is no account ${account}`;
    if (locks[account] !== undefined) return `${account} is locked by ${locks[account]}`;
    if (balance + by < 0) return `${account} has ${balance}`;
  }
  return undefined;
}

export function lock(table: AccountTable, id: string, changes: readonly AccountChange[]): void {
  for (const { account } of changes) table.locks[account] = id;
}

export function unlock(table: AccountTable, id: string, changes: readonly AccountChange[]): void {
  for (const { account } of changes) if (table.locks[account] === id) delete table.locks[account];
}

export function apply(table: AccountTable, changes: readonly AccountChange[]): void {
  for (const { account, by } of changes) table.balances[account] = (table.balances[account] ?? 0) + by;
}
