/** Finds the rows that a periodic job leaves alone, in the tables and columns that it changes. */
import type { GatedCall } from '../calls/gate-types.ts';
import type { Task } from '../clients/sessions/task.ts';
import { textOf } from '../clients/sessions/template.ts';
import type { Batch } from './batch.ts';
import { footprintOf } from './calls.ts';
import { IDLE_TIME } from './job-watcher.ts';
import type { Comparison } from './outcomes.ts';
import { isInTable, setCells } from './outcomes.ts';
import type { Script } from './plan.ts';
import { ignoring } from './rules.ts';
import type { ServiceChange } from './stages.ts';

/** All new rows of a table count as one. */
const placeOf = ({ table, before, identity }: ServiceChange, column?: string): string =>
  JSON.stringify([table, before === undefined || identity, column]);

/** Returns the values of each changed cell, and an entry for each changed row. */
function valuesByPlace(changes: readonly ServiceChange[]): Map<string, string> {
  const entries = changes.flatMap((change) => [
    [placeOf(change), String(change.after === undefined)],
    ...setCells(change).map(([column, value]) => [placeOf(change, column), textOf(value)]),
  ]);
  return new Map([...Map.groupBy(entries, ([place = '']) => place)].map(([place, own]) => [place, own.sort().join()]));
}

/**
 * If the requests write such data, sends them and waits for the job. The cells that they have changed, and that keep
 * their values meanwhile, are then compared. `calls` are those of the requests.
 */
export function* compareSteadyRows(
  batch: Batch,
  comparison: Comparison,
  { a, b }: Script,
  calls: readonly GatedCall[],
): Task {
  const { lab } = batch;
  const { drifting = [], volatile } = lab.habits;
  const written = [...footprintOf(calls).writes];
  const affected = drifting.filter((name) => written.some((table) => isInTable(name, table)));
  if (affected.length === 0) return;
  const waited = yield* lab.execute(function* () {
    for (const step of typeof b === 'object' ? [a, b] : [a]) yield* lab.send(step);
    yield* lab.settle(lab.quietAfter(a, b));
    const early = valuesByPlace(lab.observe(lab.date).changes);
    yield* lab.sleep(IDLE_TIME);
    return { exchanges: [], early };
  }, 0);
  const late = valuesByPlace(waited.changes);
  const isSteady = (place: string): boolean => waited.early.has(place) && waited.early.get(place) === late.get(place);
  const mayDrift = ignoring(affected);
  const isIgnored = batch.comparison(volatile.filter((name) => !affected.includes(name))).ignores;
  comparison.ignores = (change, column) =>
    isIgnored(change, column) || (mayDrift(change, column) && !isSteady(placeOf(change, column)));
}
