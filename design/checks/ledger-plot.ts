/** Plots the duplicates or the losses of an account. */
import { eventPlot, type Plot } from '../../sim/check/core/plot.ts';
import type { Micros, Witness } from '../../sim/index.ts';
import type { Account } from '../ledger/account.ts';
import { callsTo } from '../ledger/entry.ts';
import type { Item } from '../ledger/items.ts';
import type { Balance } from '../ledger/run-ledger.ts';

function secondReplyAt({ entry }: Item, account: Account): Micros {
  const replies = callsTo(entry, 'nodes' in account ? account.nodes : []).map(({ repliedAt }) => repliedAt);
  return replies.filter(Number.isFinite).sort((a, b) => a - b)[1] ?? entry.touchedAt;
}

/** A loss counts at its acknowledgement, because many losses leave no event. */
export function ledgerPlot(account: Account, { items }: Balance, { facts }: Witness): Plot {
  if (facts?.['kind'] === 'twice')
    return eventPlot(
      'Duplicated requests',
      items.filter(({ state }) => state === 'repeated').map((item) => secondReplyAt(item, account)),
    );
  const samples = items
    .filter(({ state }) => state === 'lost')
    .map(({ accepted, entry, count }) => ({ at: accepted?.at ?? entry.openedAt, value: count }));
  return { title: `Lost ${account.unit}, by time accepted`, kind: 'events', samples };
}
