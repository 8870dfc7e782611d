/** Decides from the executions of a survey which data is bookkeeping. Names play no part in it. */
import type { GatedCall } from '../calls/gate-types.ts';
import { SECOND } from '../clients/sessions/session.ts';
import { isWriteStep } from '../clients/sessions/step-resources.ts';
import type { Task } from '../clients/sessions/task.ts';
import { textOf } from '../clients/sessions/template.ts';
import type { Batch } from './batch.ts';
import { addressOf, footprintOf, intersects, isEffect, isWriting, mayWrite, type Footprint } from './calls.ts';
import { RECOVERY, withFault } from './faults.ts';
import { idCountersAmong } from './id-counters.ts';
import { alone } from './interleave.ts';
import type { Lab } from './lab.ts';
import { isOk, QUIET, type Execution } from './lab.ts';
import { cellsOf, dataName, increaseOf, setCells } from './outcomes.ts';
import type { Operation } from './plan.ts';
import { scriptOf } from './scripts.ts';
import type { ServiceChange } from './stages.ts';
import { timeOf } from './times.ts';

/** A request that has changed data when it was sent alone. */
export interface Sample {
  readonly operation: Operation;
  readonly execution: Execution;
}

/** Data that this many reads of different routes change belongs to a middleware, such as a rate limiter. */
const MIDDLEWARE_ROUTES = 3;

const tablesOf = ({ execution }: Sample): string[] => [...new Set(execution.changes.map(({ table }) => table))];

/** Returns the calls on whose results a change may depend. Renewing a session afterwards is no change. */
function decidingCalls(sample: Sample): GatedCall[] {
  const { calls } = sample.execution;
  const changes = ({ writes, isOpaque }: Footprint): boolean =>
    tablesOf(sample).some((table) => isOpaque || writes.has(table));
  const isDecided = (call: GatedCall): boolean => isWriting(call) && changes(footprintOf([call]));
  const hasOutsideEffect = sample.execution.changes.some(({ kind }) => kind !== 'tables' && kind !== 'keys');
  return calls.slice(0, calls.findLastIndex(hasOutsideEffect ? isWriting : isDecided) + 1);
}

/** Returns the tables that only get new rows, and on which no write depends. */
function appendedTables(samples: readonly Sample[]): string[] {
  const inputs = footprintOf(samples.flatMap(decidingCalls)).reads;
  const changes = Map.groupBy(
    samples.flatMap(({ execution }) => execution.changes),
    ({ table }) => table,
  );
  return [...changes]
    .filter(([, own]) => own.every(({ kind, before }) => kind === 'tables' && before === undefined))
    .map(([table]) => table)
    .filter((table) => !inputs.has(table));
}

/** Returns the tables that only the inserts into a log use, such as the statistics of its trigger. */
function derivedTables(log: string, samples: readonly Sample[]): string[] {
  const calls = samples.flatMap(decidingCalls).filter((call) => isWriting(call) || !mayWrite(call));
  const isInsert = ({ name }: GatedCall): boolean => name === `INSERT INTO ${log}`;
  const others = footprintOf(calls.filter((call) => !isInsert(call)));
  return [...footprintOf(calls.filter(isInsert)).writes].filter(
    (one) => !others.writes.has(one) && !others.reads.has(one),
  );
}

/** Whether two requests have nothing in common but these tables, or one is a read that changes nothing else. */
function areUnrelated(writers: readonly Sample[], common: readonly string[]): boolean {
  const rest = (one: Sample): string[] => tablesOf(one).filter((table) => !common.includes(table));
  if (writers.some((one) => !isWriteStep(one.operation.step) && rest(one).length === 0)) return true;
  const own = writers.map(rest).filter((tables) => tables.length > 0);
  return own.some((a) => own.some((b) => !intersects(a, new Set(b))));
}

/** Whether the request succeeds, with all its other changes, although its insert into the table is lost. */
function* isBestEffort(lab: Lab, table: string, sample: Sample): Task<boolean> {
  const { operation, execution } = sample;
  const insert = execution.calls.find((call) => isEffect(call) && call.access.writes.join() === table);
  // A worker that loses its job has not chosen to continue without the row.
  if (insert === undefined || insert.from !== execution.calls[0]?.from) return false;
  if (insert.at > (execution.exchanges[0]?.end ?? 0) + QUIET) return false;
  const script = scriptOf(operation);
  const at = addressOf(insert, execution.calls);
  const faulty = yield* withFault(lab, { oracle: 'fault', script, action: 'drop', at, patience: RECOVERY.least });
  const kept = tablesOf({ operation, execution: faulty });
  yield* lab.awaitPrograms();
  return isOk(faulty.exchanges[0]) && tablesOf(sample).every((one) => kept.includes(one) === (one !== table));
}

/** Whether each new row has words of the program's own, and no number other than ids. An order has a quantity. */
function* isDescriptive(lab: Lab, table: string, { operation: { step } }: Sample): Task<boolean> {
  const { changes, dates } = yield* alone(lab, step);
  const ids = new Set(lab.changedKeys().flatMap((key) => key.match(/(?<== )\d+/g) ?? []));
  const sent = JSON.stringify([step.body, step.form]);
  const isAmount = (text: string): boolean =>
    /^-?[\d.]+$/.test(text) && !ids.has(text) && timeOf(text, dates[0]) === undefined;
  const isWords = (value: unknown): boolean =>
    typeof value === 'string' &&
    /^\p{L}{2,}([\s._:]|-\p{L}+(-|$)|$)/u.test(value) &&
    !sent.includes(JSON.stringify(value));
  return changes
    .filter((change) => change.table === table)
    .map(({ after = {} }) => Object.values(after))
    .every((values) => values.some(isWords) && !values.map(textOf).some(isAmount));
}

interface ChangedCell {
  readonly name: string;
  readonly change: ServiceChange;
  readonly column: string;
  readonly value: unknown;
  readonly operation: Operation;
}

const changedCells = ({ operation, execution }: Sample): ChangedCell[] =>
  execution.changes.flatMap((change) =>
    setCells(change).map(([column, value]) => ({
      name: dataName(change.table, column),
      change,
      column,
      value,
      operation,
    })),
  );

/** Returns the columns that reads change, if requests only ever add 1 to them or a middleware changes them. */
function countersAmong(cells: readonly ChangedCell[]): string[] {
  const counting = cells.filter(({ change, operation }) => change.before !== undefined || !isWriteStep(operation.step));
  return [...Map.groupBy(counting, ({ name }) => name)].flatMap(([name, own]) => {
    const reads = own.filter(({ operation }) => !isWriteStep(operation.step));
    const routes = new Set(reads.map(({ operation }) => operation.route)).size;
    const addsOne = own.every(({ change, column }) => increaseOf(change, column) === 1);
    return routes >= (addsOne ? 1 : MIDDLEWARE_ROUTES) ? name : [];
  });
}

const selectsBy = ({ access, detail }: GatedCall, { change, column }: ChangedCell): boolean =>
  access.reads.includes(change.table) &&
  [...detail.matchAll(/(\w+)"?\)? is (?:not )?null/gi)].some(
    ([, name]) => name?.toLowerCase() === column.toLowerCase(),
  );

const namesOf = (cells: readonly ChangedCell[]): string[] => [...new Set(cells.map(({ name }) => name))];

/** Returns the columns that a request changes again when it is repeated. */
function* renewedBy(lab: Lab, operation: Operation): Task<string[]> {
  const { step } = operation;
  if (!(yield* lab.prepare(scriptOf(operation)))) return [];
  const execution = yield* lab.execute(function* () {
    const exchanges = [yield* lab.send(step)];
    yield* lab.settle(Math.max(SECOND, lab.quietAfter(step)));
    const once = lab.observe(lab.date).changes;
    yield* lab.send(step, 0, true);
    return { exchanges, once };
  }, lab.quietAfter(step));
  const isRenewed = ({ change, column, value }: ChangedCell): boolean =>
    execution.once.some(
      ({ table, key, after }) => table === change.table && key === change.key && cellsOf(after).get(column) !== value,
    );
  return namesOf(changedCells({ operation, execution }).filter((cell) => cell.value !== null && isRenewed(cell)));
}

/**
 * Returns the columns in which a time marks a state: a statement tests it for null, or it is set only once. The time of
 * the last visit, in contrast, is overwritten by the next.
 */
function* stateTimes(batch: Batch, updates: readonly ChangedCell[], calls: readonly GatedCall[]): Task<string[]> {
  const { lab } = batch;
  const times = updates.filter(
    ({ change, value }) => change.kind === 'tables' && timeOf(value, lab.date) !== undefined,
  );
  const selectors = namesOf(times.filter((cell) => calls.some((call) => selectsBy(call, cell))));
  const renewed = namesOf(times.filter(({ change, column }) => (cellsOf(change.before).get(column) ?? null) !== null));
  const isSetOnce = ({ name }: ChangedCell): boolean => !selectors.includes(name) && !renewed.includes(name);
  for (const [operation, own] of Map.groupBy(times, (cell) => cell.operation)) {
    if (!own.some(isSetOnce)) continue;
    const repeated = yield* batch.attempt(operation.route, () => renewedBy(lab, operation));
    renewed.push(...(repeated?.value ?? namesOf(own)));
  }
  return [...selectors, ...namesOf(times.filter(isSetOnce))];
}

/** Returns the tables that a read has looked into, if it has only added rows. */
function createdByRead(sample: Sample): string[] {
  const { operation, execution } = sample;
  if (isWriteStep(operation.step) || execution.changes.some(({ before }) => before !== undefined)) return [];
  return tablesOf(sample).filter((table) => footprintOf(execution.calls).reads.has(table));
}

/** `reads` are the calls of the requests that change nothing. */
export function* learnRoles(batch: Batch, samples: readonly Sample[], reads: readonly GatedCall[]): Task {
  const { lab } = batch;
  const logs: string[] = [];
  const histories: string[] = [];
  for (const table of appendedTables(samples)) {
    const writers = samples.filter((one) => tablesOf(one).includes(table));
    const first = writers[0] as Sample;
    const family = [table, ...derivedTables(table, samples)];
    const isResult = writers.some((one) => tablesOf(one).length === 1);
    if (areUnrelated(writers, family)) logs.push(...family);
    else if (!isResult)
      yield* batch.attempt(first.operation.route, function* () {
        if (!(yield* lab.prepare(scriptOf(first.operation)))) return;
        if (yield* isBestEffort(lab, table, first)) logs.push(table);
        else if (yield* isDescriptive(lab, table, first)) histories.push(table);
      });
  }
  const cells = samples.flatMap(changedCells);
  const calls = [...reads, ...samples.flatMap(({ execution }) => execution.calls)];
  const updates = cells.filter(({ change }) => change.before !== undefined);
  lab.learn({
    logs: [...new Set(logs)],
    histories,
    counters: countersAmong(cells),
    idCounters: yield* idCountersAmong(batch, samples, calls),
    selectors: yield* stateTimes(batch, updates, calls),
    onDemand: [...new Set(samples.flatMap(createdByRead))],
    updated: namesOf(updates),
  });
}
