/** The rules that decide which differences do not count, and which are only warnings. */
import type { Micros } from '../../sim/index.ts';
import { SECOND } from '../clients/sessions/session.ts';
import { textOf } from '../clients/sessions/template.ts';
import { differingCells, type Finding } from './findings.ts';
import type { Comparison } from './outcomes.ts';
import { cellsOf, dataName, NOTHING, type Omits, type Outcome } from './outcomes.ts';
import type { Habits } from './plan.ts';
import { isTimeText, NOW } from './times.ts';

/** A reason for which a difference is harmless. Its name and reason are part of the warning. */
export interface Leniency {
  readonly name: string;
  readonly reason: string;
  readonly omits: Omits;
  /** Set if the data is the application's bookkeeping, so that the warning can advise to ignore it. */
  readonly isBookkeeping?: true;
}

/** Data that expires within this time is stale or approximate by design. */
export const SHORT_LIFE: Micros = 600 * SECOND;

/** The effects of jobs are compared, and not the records of the libraries that run them. */
export const JOB_QUEUE =
  /^(?:(?:bull|bq):[^:]+:|asynq:|(?:pgboss|graphile_worker)\.|river_(?:job|leader|queue|client(?:_queue)?)$)/;

/** `names` are tables, or columns such as `products.views`. */
export function ignoring(names: readonly string[]): Omits {
  const all = new Set(names);
  return ({ table }, column) =>
    column === undefined
      ? all.has(table) || JOB_QUEUE.test(table)
      : [`${table}.${column}`, dataName(table, column), dataName(table, column.replace(/\..*/, ''))].some((name) =>
          all.has(name),
        );
}

export const logTable = ({ logs = [] }: Habits): Leniency => ({
  name: 'log-table',
  reason: 'the table is a log on which no write depends',
  omits: ({ table }) => logs.includes(table),
  isBookkeeping: true,
});

export const eventLog = ({ histories = [] }: Habits): Leniency => ({
  name: 'event-log',
  reason: 'the new rows only describe another change, and no write depends on them',
  omits: ({ table, before }) => before === undefined && histories.includes(table),
});

const among =
  (counters: readonly string[]): Omits =>
  (change, column) =>
    counters.includes(dataName(change.table, column ?? (change.kind === 'keys' ? 'value' : undefined)));

export const readCounter = ({ counters = [] }: Habits): Leniency => ({
  name: 'read-counter',
  reason: 'it only counts requests, including reads',
  omits: among(counters),
  isBookkeeping: true,
});

export const idCounter = ({ idCounters = [] }: Habits): Leniency => ({
  name: 'id-counter',
  reason: 'the counter only hands out ids, so this leaves a gap among them',
  omits: among(idCounters),
  isBookkeeping: true,
});

/** It is a guess: a route that was not tested, or another system, may read the table. */
export const unreadTable = ({ read }: Habits): Leniency => ({
  name: 'unread-table',
  reason: 'no tested request or job reads the table',
  omits: ({ kind, table }) => kind === 'tables' && !read.includes(table),
});

/** Whether a time is set or null is a business value if a statement selects rows by it, or no request renews it. */
export const timestamp = ({ selectors = [] }: Habits): Leniency => ({
  name: 'timestamp',
  reason: 'only a timestamp differs',
  omits({ kind, table, before }, column = '', value) {
    if (kind !== 'tables' || (value !== NOW && value !== 'null')) return false;
    const old = cellsOf(before).get(column) ?? null;
    if (value === NOW && old !== null) return true;
    // A null in a new row still differs from any value other than the current time.
    return !selectors.includes(dataName(table, column)) && (old === null || isTimeText(old));
  },
  isBookkeeping: true,
});

/** Without a fault, the request leaves no such key. One that it could not delete disappears by itself, as a lock with a TTL does. */
export const expiringLock = ({ changes }: Outcome): Leniency => ({
  name: 'expiring-lock',
  reason: 'the request needs the key only while it runs, and the key expires',
  omits: ({ table, before, expiresIn }) =>
    before === undefined && expiresIn !== undefined && changes.every((usual) => usual.table !== table),
  isBookkeeping: true,
});

/** It is a guess: until the key expires, its readers get the wrong value. */
export const expiring = (within: Micros): Leniency => ({
  name: 'expiring-key',
  reason: 'the key expires',
  omits: ({ expiresIn }) => expiresIn !== undefined && expiresIn <= within,
  isBookkeeping: true,
});

/**
 * Omits the rows that a retry has replaced. For example, a failed checkout inserts an address and stores its id in the
 * cart. The retry inserts another address and overwrites that id, so the cart no longer refers to the first one.
 */
export function replacedByRetry(comparison: Comparison, attempt: Outcome, retried: Outcome): Omits {
  const replaced = attempt.changes.flatMap((change) => {
    const { table, key, before, after } = change;
    const final = retried.changes.find((one) => one.table === table && one.key === key)?.after;
    if (before === undefined || final === undefined) return [];
    const isPassing = ([column, value]: readonly [string, unknown]): boolean =>
      comparison.isGenerated(change, column) && [before, final].every((row) => cellsOf(row).get(column) !== value);
    return [...cellsOf(after)].filter(isPassing).map(([, value]) => textOf(value));
  });
  const rows = attempt.changes.filter(
    ({ key, before }) => before === undefined && replaced.some((id) => key?.endsWith(` = ${id}`)),
  );
  return ({ table, key }) => rows.some((row) => row.table === table && row.key === key);
}

export const omitsOf =
  (rules: readonly Leniency[]): Omits =>
  (...cell) =>
    rules.some(({ omits }) => omits(...cell));

/** Returns the rules that are needed for `matches`, or undefined if all of them together are not enough. */
export function neededRules(rules: readonly Leniency[], matches: (omits: Omits) => boolean): Leniency[] | undefined {
  if (!matches(omitsOf(rules))) return undefined;
  let needed = [...rules];
  for (const rule of rules.toReversed()) {
    const rest = needed.filter((one) => one !== rule);
    if (matches(omitsOf(rest))) needed = rest;
  }
  return needed;
}

export const excuseOf = (rules: readonly Pick<Leniency, 'name' | 'reason'>[]): Finding['excuse'] => ({
  code: rules[0]?.name as string,
  text: `${rules.map(({ reason }) => reason).join(', and ')} [${rules.map(({ name }) => name).join(', ')}]`,
});

/** Returns the bookkeeping data that has needed these rules to match an allowed outcome. Ignoring it hides nothing else. */
export function ignorableData(
  comparison: Comparison,
  actual: Outcome,
  allowed: readonly Outcome[],
  needed: readonly Leniency[],
): string[] {
  const [matched = NOTHING] = comparison.byDistance(actual, allowed, omitsOf(needed));
  const changes = [...actual.changes, ...matched.changes];
  const names = needed
    .filter(({ isBookkeeping }) => isBookkeeping)
    .flatMap((rule) =>
      differingCells(comparison, actual, [matched], omitsOf(needed.filter((other) => other !== rule))).flatMap(
        ({ table, column }) => {
          if (changes.some((change) => change.table === table && rule.omits(change))) return table;
          return column === undefined ? [] : dataName(table, column);
        },
      ),
    );
  return [...new Set(names)];
}
