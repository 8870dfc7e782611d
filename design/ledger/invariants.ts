/**
 * The invariants of the ledger, which it asserts when it balances an account at the end of a run.
 *
 * The ledger has an entry for each request that it remembers. For each account, an entry yields items: pieces of work, each in
 * one state. When the ledger forgets a request, only the counts of its items remain, as tallies. Checks read items and
 * tallies, so work that is in neither would pass every check.
 *
 * 1. Every idempotency key that the component has acknowledged has an item, whatever the client saw.
 * 2. The items of a successful request cover its debt. Skipped optional calls do not count towards it.
 * 3. A lost item has a cause, because reports and findings group losses by cause.
 * 4. A tally is finished work. Any other state needs its entry, as a witness or because it can still change.
 */
import { assert } from '../../sim/index.ts';
import type { Account } from './account.ts';
import type { Entry } from './entry.ts';
import type { Held } from './holdings.ts';
import { debtOf, type Item, type Tally } from './items.ts';
import { FINISHED } from './settlement.ts';

/** Asserts invariants 1 to 3. It runs for every request, so it builds a message only on failure. */
export function assertAccounted(entry: Entry, account: Account, keys: readonly Held[], items: readonly Item[]): void {
  const fail = (problem: string): void => assert(false, `in the account ${account.name}, ${entry.id} ${problem}`);
  let unlisted = 0;
  let debt = debtOf(entry, account);
  for (const { acknowledged } of keys) if (acknowledged !== undefined) unlisted++;
  for (const { state, count, held, cause } of items) {
    if (held?.acknowledged !== undefined) unlisted--;
    if (state !== 'optionalLost' && state !== 'unowed') debt -= count;
    if (state === 'lost' && cause === undefined) fail('is lost without a cause');
  }
  if (unlisted !== 0) fail('does not have one item for each acknowledged key');
  if (debt > 0) fail(`has no item for ${debt} of the calls that it owes`);
}

/** Asserts invariant 4. */
export function assertFinished({ name }: Account, tallies: readonly Tally[]): void {
  for (const { state } of tallies) assert(FINISHED.has(state), `the account ${name} has forgotten ${state} work`);
}
