/** Warns about what a request has left behind although its client saw an error. The ledger's table has only acknowledged requests. */
import { appendTo } from '../../sim/base/collections.ts';
import { warning, type Warning } from '../../sim/base/diagnostics/warning.ts';
import type { Operation, RunView } from '../../sim/index.ts';
import { hasOutsideEffects, isCalledDirectly, type Account } from './account.ts';
import { hasFailed, overlapsFault, type Entry } from './entry.ts';
import { debtOnSuccess, type Item } from './items.ts';
import type { AccountBalance } from './default-checks.ts';

const NO_RESPONSE: readonly unknown[] = ['timeout', 'reset'];

const isLeftBehind = ({ state, accepted, isPromised }: Item): boolean =>
  accepted !== undefined && !isPromised && state !== 'lost';

const requestsText = (count: number): string => (count === 1 ? '1 request' : `${count} requests`);

const routeText = (doneAt: Account, missingFrom: Account): string =>
  doneAt === missingFrom
    ? `took effect at ${doneAt.name} only in part`
    : `took effect at ${doneAt.name} but not at ${missingFrom.name}`;

/** Counts the harm of failed requests, so that the ledger need not keep them. */
export class FailedRequests {
  private readonly direct: readonly Account[];
  /** The requests that one component has acknowledged and another one on their route does not have, by `routeText`. */
  private readonly halfDone = new Map<string, number>();
  /** The charges, sales and parcels of the other requests. */
  private readonly effects = new Map<Account, number>();
  private readonly view: RunView;

  constructor(accounts: readonly Account[], view: RunView) {
    this.view = view;
    this.direct = accounts.filter(isCalledDirectly);
  }

  /** Pass each request once, when its items are final. */
  add(entry: Entry, items: ReadonlyMap<Account, readonly Item[]>): void {
    if (!hasFailed(entry)) return;
    const owed = this.direct.filter((account) => debtOnSuccess(entry, account) > 0);
    const doneAt = owed.find((account) => items.get(account)?.some(isLeftBehind) === true);
    const missingFrom = owed.find((account) => (items.get(account)?.[0]?.reached ?? 0) < debtOnSuccess(entry, account));
    if (doneAt !== undefined && missingFrom !== undefined) {
      const route = routeText(doneAt, missingFrom);
      this.halfDone.set(route, (this.halfDone.get(route) ?? 0) + 1);
      return;
    }
    // No design can prevent that a fault loses a response.
    const request = entry.request as Operation;
    if (NO_RESPONSE.includes(request.error) && overlapsFault(request, this.view)) return;
    for (const [account, own] of items) {
      const { length } = own.filter((item) => item.state === 'done' && isLeftBehind(item));
      if (length === 0 || !hasOutsideEffects(account)) continue;
      this.effects.set(account, (this.effects.get(account) ?? 0) + length);
    }
  }

  /** Adds the requests that the ledger still has at the end of the run. */
  addRemaining(all: readonly AccountBalance[]): void {
    const byEntry = new Map<Entry, Map<Account, Item[]>>();
    for (const { account, balance } of all)
      for (const item of balance.items.filter(({ entry }) => hasFailed(entry)))
        appendTo(
          byEntry.getOrInsertComputed(item.entry, () => new Map()),
          account,
          item,
        );
    for (const [entry, items] of byEntry) this.add(entry, items);
  }

  warnings(): readonly Warning[] {
    const routes = this.direct.flatMap((doneAt) => this.direct.map((missingFrom) => ({ doneAt, missingFrom })));
    const halfDone = routes.flatMap(({ doneAt, missingFrom }) => {
      const route = routeText(doneAt, missingFrom);
      const count = this.halfDone.get(route);
      return count === undefined
        ? []
        : warning(
            'half-done-work',
            missingFrom.name,
            `${requestsText(count)} ${route}, and failed; nothing completes or undoes the work, so retry the call or send it through a queue`,
            `done-at ${doneAt.name}`,
          );
    });
    const effects = [...this.effects]
      .sort(([a], [b]) => (a.name < b.name ? -1 : 1))
      .map(([{ name }, count]) =>
        warning(
          'half-done-work',
          name,
          `${requestsText(count)} took effect at ${name}, but the client saw an error; make no call after it that can fail, and retry it only with an idempotency key`,
          'effect-before-error',
        ),
      );
    return [...halfDone, ...effects];
  }
}
