/** Plots the duplicates or the losses of an account. */
import { eventPlot, type Plot } from '../../sim/check/core/plot.ts';
import type { Witness } from '../../sim/index.ts';
import type { Account } from '../ledger/account.ts';
import type { Balance } from '../ledger/run-ledger.ts';
import { repeatedAt } from '../ledger/witnesses.ts';

/** A loss counts at its acknowledgement, because many losses leave no event. */
export function ledgerPlot(account: Account, { items, repeats }: Balance, { facts }: Witness): Plot {
  if (facts?.['kind'] === 'twice')
    return eventPlot(
      'Duplicated requests',
      repeats.map((item) => repeatedAt(item, account)),
    );
  const samples = items
    .filter(({ state }) => state === 'lost')
    .map(({ accepted, entry, count }) => ({ at: accepted?.at ?? entry.openedAt, value: count }));
  return { title: `Lost ${account.unit}, by time accepted`, kind: 'events', samples };
}
