/** Rules for races in which other requests succeed than in a serial order. */
import type { Execution } from './lab.ts';
import { increaseOf, isNew, type Difference, type Fact, type Outcome } from './outcomes.ts';
import type { Habits, Script } from './plan.ts';
import { numbersOf } from './values.ts';

export const STATUS_ONLY = { name: 'status-only', reason: 'the data is that of a serial order' };
export const ON_DEMAND = { name: 'created-on-demand', reason: 'a read creates such a row too' };

/** Whether a table has more new rows than in any serial order. */
export function hasExtraRows(table: string, actual: Outcome, serial: readonly Outcome[]): boolean {
  const countIn = ({ changes }: Outcome): number =>
    changes.filter((one) => one.table === table && one.before === undefined).length;
  return serial.every((order) => countIn(actual) > countIn(order));
}

/** Whether a rejected request has left only rows such as an empty basket, and no duplicate of one. */
export function isCreatedOnDemand(
  { onDemand = [] }: Habits,
  actual: Outcome,
  { surplus, missing }: Difference,
  serial: readonly Outcome[],
): boolean {
  const isUsual = ({ change: { table } }: Fact): boolean =>
    onDemand.includes(table) && !hasExtraRows(table, actual, serial);
  return missing.length === 0 && surplus.every((fact) => isNew(fact) && isUsual(fact));
}

/**
 * Returns the amount that two successful requests have both spent, given a serial order that rejects one of them and
 * leaves the same `facts`. If only numbers have changed, a number has caused that rejection. Any other change, such as
 * an order that becomes paid, shows that the second request has merely repeated the first.
 */
export function spentTwice(
  facts: readonly Fact[],
  { calls, exchanges }: Execution,
  { a, b }: Script,
): Fact | undefined {
  // The number of a resource that is gone afterwards is the flag of a soft deletion.
  if (exchanges.some((one) => one?.status === 404 || one?.request.method === 'DELETE')) return undefined;
  if (facts.some(({ change, column }) => column === undefined || Number.isNaN(increaseOf(change, column))))
    return undefined;
  const sent = [a, b].flatMap((step) => (typeof step === 'object' ? numbersOf(step) : []));
  const constants = calls.flatMap(({ statement = '' }) => [
    ...statement.matchAll(/(?:\bset\s|,)\s*"?(\w+)"?\s*=\s*'?\d/gi),
  ]);
  return facts.find(({ change, column = '', cells }) => {
    const rest = Number(cells.get(column));
    // A value that the request or the statement spells out, as in `SET active = 0`, is no remainder.
    const isAssigned =
      sent.some(({ value }) => value === rest) ||
      constants.some(([, name]) => name?.toLowerCase() === column.toLowerCase());
    return increaseOf(change, column) < 0 && rest >= 0 && !isAssigned;
  });
}
