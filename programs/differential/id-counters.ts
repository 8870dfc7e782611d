/** Finds the counters that only hand out ids, as a sequence does. A failed request may leave a gap in one. */
import type { GatedCall } from '../calls/gate-types.ts';
import type { Task } from '../clients/sessions/task.ts';
import { textOf } from '../clients/sessions/template.ts';
import type { Batch } from './batch.ts';
import { footprintOf, mayWrite } from './calls.ts';
import { inTurn } from './interleave.ts';
import type { Execution } from './lab.ts';
import { cellsOf, dataName, increaseOf, setCells } from './outcomes.ts';
import type { Operation } from './plan.ts';
import { scriptOf } from './scripts.ts';

interface Raised {
  readonly name: string;
  readonly table: string;
  readonly by: number;
  readonly to: number;
}

const raisedIn = ({ changes }: Execution): Raised[] =>
  changes
    .filter(({ kind, before }) => kind === 'keys' || (kind === 'tables' && before !== undefined))
    .flatMap((change) =>
      setCells(change).map(([column, value]) => ({
        name: dataName(change.table, column),
        table: change.table,
        by: increaseOf(change, column),
        to: Number(value),
      })),
    );

/** Returns whether each value that the counter has passed is in one column of the new rows, which a later insert names. */
function isStored({ table, by, to }: Raised, { changes, calls }: Execution): boolean {
  const later = calls.slice(calls.findIndex((call) => footprintOf([call]).writes.has(table)) + 1);
  const cells = changes
    .filter(({ kind, before }) => kind === 'tables' && before === undefined)
    .flatMap(({ table: own, after }) => [...cellsOf(after)].map(([column, value]) => ({ own, column, value })))
    .filter(({ own, column }) =>
      later.some(
        ({ name, detail }) =>
          name === `INSERT INTO ${own}` &&
          detail
            .split(/\bvalues\b/i)[0]
            ?.split(/\W+/)
            .includes(column),
      ),
    );
  return [...Map.groupBy(cells, ({ own, column }) => dataName(own, column)).values()].some((same) => {
    // An id may have a prefix, as in INV-0007.
    const numbers = same.map(({ value }) => Number(/\d+$/.exec(textOf(value))?.[0]));
    return Array.from({ length: by }, (_, i) => to - i).every((one) => numbers.includes(one));
  });
}

/** `calls` are those of all requests. A counter that one of them only reads has a meaning of its own. */
export function* idCountersAmong(
  batch: Batch,
  samples: readonly { readonly operation: Operation; readonly execution: Execution }[],
  calls: readonly GatedCall[],
): Task<string[]> {
  const { lab } = batch;
  const read = footprintOf(calls.filter((call) => !mayWrite(call))).reads;
  const uses = samples.flatMap((sample) => raisedIn(sample.execution).map((raised) => ({ ...sample, raised })));
  const found: string[] = [];
  for (const [name, own] of Map.groupBy(uses, ({ raised }) => raised.name)) {
    if (
      !own.every(({ raised, execution }) => raised.by === 1 && !read.has(raised.table) && isStored(raised, execution))
    )
      continue;
    const { operation } = own[0] as (typeof own)[number];
    // One value can equal a quantity or another id by chance.
    yield* batch.attempt(operation.route, function* () {
      const script = { ...scriptOf(operation), b: operation.step };
      if (!(yield* lab.prepare(script))) return;
      const twice = yield* inTurn(lab, script);
      if (raisedIn(twice).some((one) => one.name === name && one.by === 2 && isStored(one, twice))) found.push(name);
    });
  }
  return found;
}
