/** Dates and plots the duplicates or the losses of an account. */
import { eventPlot, type Plot } from '../../sim/check/core/plot.ts';
import { NEVER, type Micros, type Witness } from '../../sim/index.ts';
import type { Account } from '../ledger/account.ts';
import { callsTo } from '../ledger/entry.ts';
import type { Item } from '../ledger/items.ts';
import type { Balance } from '../ledger/run-ledger.ts';
import { idempotencyKeyOf } from '../observation/received-calls.ts';

/** Returns the time of the second effect: the component's second reply, or else the end of the second job. */
export function repeatedAt({ entry, key }: Item, account: Account): Micros {
  const calls = callsTo(entry, 'nodes' in account ? account.nodes : []);
  const candidates = [
    calls.filter((call) => idempotencyKeyOf(call) === key).map(({ repliedAt }) => repliedAt),
    calls.map(({ repliedAt }) => repliedAt),
    (entry.jobs ?? []).map(({ completedAt }) => completedAt),
  ];
  const seconds = candidates.flatMap((times) => times.filter((at) => at < NEVER).sort((a, b) => a - b)[1] ?? []);
  return seconds[0] ?? entry.touchedAt;
}

/** A loss counts at its acknowledgement, because many losses leave no event. */
export function ledgerPlot(account: Account, { items }: Balance, { facts }: Witness): Plot {
  if (facts?.['kind'] === 'twice')
    return eventPlot(
      'Duplicated requests',
      items.filter(({ state }) => state === 'repeated').map((item) => repeatedAt(item, account)),
    );
  const samples = items
    .filter(({ state }) => state === 'lost')
    .map(({ accepted, entry, count }) => ({ at: accepted?.at ?? entry.openedAt, value: count }));
  return { title: `Lost ${account.unit}, by time accepted`, kind: 'events', samples };
}
