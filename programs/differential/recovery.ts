/** Recognises what an application writes only when something has failed: its attempts, and its compensations. */
import type { Row } from '../clients/load/service-state.ts';
import { textOf } from '../clients/sessions/template.ts';
import { maskedKey } from '../os/protocols/masks.ts';
import { countWrites, footprintOf } from './calls.ts';
import { backgroundOf } from './interleave.ts';
import type { Execution } from './lab.ts';
import type { Comparison } from './outcomes.ts';
import {
  cellsOf,
  dataName,
  increaseOf,
  isNew,
  setCells,
  type Difference,
  type Fact,
  type Omits,
  type Outcome,
} from './outcomes.ts';
import type { Habits } from './plan.ts';
import type { Leniency } from './rules.ts';
import type { ServiceChange } from './stages.ts';
import { timeOf } from './times.ts';

/** One fault does not cause more attempts than this. */
const MAX_ATTEMPTS = 10;

export const RECORDED = {
  name: 'recorded-failure',
  reason: 'the application has recorded the failure and restored what it took',
};

/** An execution without a fault, with the states through which its data has passed. */
export interface Usual {
  readonly execution: Execution;
  readonly states: readonly Outcome[];
}

export type Observed = Outcome & Pick<Execution, 'calls'>;

const isSameRow = (a: ServiceChange, b: ServiceChange): boolean =>
  a.table === b.table && (a.before === undefined ? b.before === undefined : a.identity === b.identity);

const isNumeric = (text: string): boolean => Number.isFinite(Number(text));

/** Whether a row hands the work to a job: the request creates it and the job updates it, or a poller claims it. */
function isJobRecord(row: ServiceChange, execution: Execution): boolean {
  const background = backgroundOf(execution);
  const polled = footprintOf(execution.allCalls.filter((call) => !execution.calls.includes(call)));
  const byRequest = footprintOf(execution.calls.filter((call) => !background.includes(call))).writes.has(row.table);
  const byJob = row.before === undefined && footprintOf(background).writes.has(row.table);
  return byRequest && background.length > 0 && (byJob || polled.reads.has(row.table));
}

/** Whether a cell counts the attempts, holds the last error, or says when and by which worker a job is tried. */
function recordsAttempt(
  change: ServiceChange,
  column: string,
  actual: Observed,
  { execution, states }: Usual,
): boolean {
  const twins = execution.changes.filter((one) => isSameRow(one, change));
  const valueIn = (row: Row | undefined): string => textOf(cellsOf(row).get(column) ?? null);
  const value = valueIn(change.after);
  if (twins.some(({ after }) => valueIn(after) === value)) return false;
  const [twin = change.before && { ...change, after: change.before }] = twins;
  if (twin === undefined) return false;
  const usual = valueIn(twin.after);
  const usualIncrease = increaseOf(twin, column);
  const excess = increaseOf(change, column) - usualIncrease;
  const isCount = Number.isInteger(excess) && excess > 0 && excess <= MAX_ATTEMPTS;
  const isTime = timeOf(value, actual.dates[0]) !== undefined;
  const isNote = ['null', ''].includes(usual) && (isTime || !isNumeric(value));
  // A value that is set and cleared again, such as a reserved amount, does not change only after a fault.
  const isConstant = states.every(({ changes }) =>
    changes.every((one) => !isSameRow(one, change) || valueIn(one.after) === usual),
  );
  if (isConstant && (isNote || (isCount && usualIncrease === 0))) return true;
  if (isJobRecord(change, execution)) {
    const isOtherId = !isNumeric(value) && maskedKey(value) === maskedKey(usual);
    return isNote || isTime || isOtherId || (isCount && usualIncrease === 1);
  }
  const isWrittenAsUsual = countWrites(actual.calls, change.table) === countWrites(execution.calls, change.table);
  return change.before === undefined && isCount && usualIncrease === 1 && isWrittenAsUsual;
}

export function attemptCount({ updated = [] }: Habits, actual: Observed, usual: Usual): Leniency {
  const columns = actual.changes
    .filter(({ kind, after }) => after !== undefined && (kind === 'tables' || kind === 'keys'))
    .flatMap((change) =>
      setCells(change)
        .filter(([column]) => recordsAttempt(change, column, actual, usual))
        .map(([column]) => dataName(change.table, column))
        .filter((name) => !updated.includes(name) || isJobRecord(change, usual.execution)),
    );
  return {
    name: 'attempt-count',
    reason: 'the column records failed attempts',
    omits: ({ table }, column) => column !== undefined && columns.includes(dataName(table, column)),
    isBookkeeping: true,
  };
}

/** Returns the values of a row that its columns never have without a failure, such as the status of a cancelled order. */
function unusualValues({ change, cells }: Fact, usual: readonly Fact[]): string[] {
  if (change.after === undefined || (change.kind !== 'tables' && change.kind !== 'keys')) return [];
  const rows = usual.filter((one) => one.change.table === change.table);
  return [...cells]
    .filter(([column, value]) => value !== 'null' && rows.every((row) => row.cells.get(column) !== value))
    .map(([, value]) => value);
}

/**
 * Whether a request has restored what it took. It may leave a row that records the failure, new rows beside that, and
 * outside calls if it has undone them by another kind of call to the same service.
 */
export function isCompensated(
  comparison: Comparison,
  actual: Observed & { readonly isAcknowledged: boolean },
  { execution, states }: Usual,
  omits: Omits,
): boolean {
  if (actual.isAcknowledged && backgroundOf(execution).length === 0) return false;
  const usual = [execution, ...states].flatMap((one) => comparison.factsOf(one));
  const facts = comparison.factsOf(actual, omits);
  const countIn = ({ changes }: Outcome, { change }: Fact): number =>
    changes.filter((one) => one.table === change.table).length;
  // An unusual number may be a repeated effect.
  const isRecord = (fact: Fact): boolean =>
    unusualValues(fact, usual).some((value) => !isNumeric(value) || (isNew(fact) && !actual.isAcknowledged));
  const records = facts.filter(isRecord);
  const isMarked = records.some((fact) => countIn(execution, fact) > 0);
  const isUndone = ({ change }: Fact): boolean => {
    const calls = facts.filter((one) => one.change.kind === 'calls' && one.change.store === change.store);
    const undoing = calls.filter((one) => countIn(execution, one) === 0);
    return undoing.length >= calls.filter((one) => one.change.table === change.table).length;
  };
  const isLeft = (fact: Fact): boolean => {
    const { change, cells } = fact;
    if (change.kind === 'calls') return !isUndone(fact);
    if (records.some((one) => one.change === change)) return !isNew(fact) && [...cells.values()].some(isNumeric);
    return !isMarked || !isNew(fact) || change.kind === 'objects';
  };
  return (isMarked || !actual.isAcknowledged) && !facts.some(isLeft);
}

/**
 * Whether the loser of a race has left only the record of its rejection. A row that it has abandoned has had fewer
 * writes than usual, or has the values of a success.
 */
export function recordsRejection(
  comparison: Comparison,
  actual: Execution,
  { surplus, missing }: Difference,
  references: readonly Execution[],
): boolean {
  const usual = references.flatMap((one) => comparison.factsOf(one));
  const isFinished = ({ change: { table } }: Fact): boolean =>
    references.every(({ calls }) => countWrites(actual.calls, table) >= countWrites(calls, table));
  return (
    missing.length === 0 &&
    surplus.every((one) => isNew(one) && isFinished(one) && unusualValues(one, usual).length > 0)
  );
}
