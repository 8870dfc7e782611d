/** Bank accounts in a database, and the check that their sum never changes. */
import { undecided } from '../../sim/base/diagnostics/undecided.ts';
import type { Check, Operation } from '../../sim/index.ts';
import type { TransactionalStoreState } from '../../models/index.ts';
import { endCheck, held, violated } from '../../models/base/end-check.ts';
import type { Database } from './database.ts';

/** The opening balance of each account. */
const BALANCE = 100;

/** Returns the initial rows for `length` accounts. */
export const openedAccounts = (length: number): Readonly<Record<string, number>> =>
  Object.fromEntries(Array.from({ length }, (_, i) => [`account-${i + 1}`, BALANCE]));

export const SUM_STAYS = 'the sum of all accounts never changes';

/** Returns the last transfer of this amount that the report can have seen half of: a concurrent or an interrupted one. */
const halfSeen = (operations: readonly Operation[], report: Operation, amount: number): Operation | undefined =>
  operations.findLast(
    ({ f, input, outcome, invokedAt, completedAt }) =>
      f === 'transfer' &&
      (input as { readonly amount: number }).amount === amount &&
      invokedAt < report.completedAt &&
      (outcome === 'ok' ? completedAt > report.invokedAt : outcome !== 'fail'),
  );

/** Checks the total in every report that was read, and the sum of the stored accounts at the end of the run. */
export const sumNeverChanges = ({ store }: Database, accounts: number): Check =>
  endCheck({
    name: SUM_STAYS,
    kind: 'history',
    promise: 'every report of all accounts shows the opening total, and so do the accounts at the end',
    evaluate(view) {
      const sum = accounts * BALANCE;
      const reports = view.operations.filter(({ f, outcome }) => f === 'total' && outcome === 'ok');
      const wrong = reports.filter(({ output }) => output !== sum);
      const [first] = wrong;
      if (first !== undefined) {
        const transfer = halfSeen(view.operations, first, Math.abs(Number(first.output) - sum));
        const why = transfer === undefined ? '' : `, off by the amount of ${transfer.client}'s transfer`;
        const message = `${first.client} read a total of ${first.output} instead of ${sum}${why}; ${wrong.length} of ${reports.length} reports are wrong`;
        const operations = transfer === undefined ? [first.id] : [transfer.id, first.id];
        return violated(message, { at: first.completedAt, operations });
      }
      const rows = view.state<TransactionalStoreState>(store)?.table.rows;
      if (rows === undefined) return undecided('state-unreadable', `${store.id} is down at the end`);
      let balance = 0;
      for (const versions of rows.values()) balance += Number(versions.at(-1)?.value);
      const message = `${reports.length} reports show ${sum}, and the accounts hold ${balance}`;
      if (balance === sum) return held(message);
      return violated(message, { at: view.now, operations: [] });
    },
  });
