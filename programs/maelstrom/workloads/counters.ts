/** The g-counter and pn-counter workloads: an eventually consistent counter, of which only final reads are checked. */
import { unevaluated } from '../../../sim/base/diagnostics/undecided.ts';
import type { Operation } from '../../../sim/index.ts';
import { toPlain } from '../protocol/json.ts';
import { integer } from '../protocol/schema.ts';
import { plural } from '../../../sim/base/text.ts';
import { describe, held, historyCheck, show, succeeded, violated } from './history-check.ts';
import type { Finding } from './history-check.ts';
import { replyChecks } from './reply-checks.ts';
import { FINAL_READ, once, operation, rpc } from './rpc.ts';
import type { ClientOperation, Workload, WorkloadFactory } from './workload.ts';

type Range = [least: number, most: number];

/** Returns the values of `base` plus any subset of `deltas`, as sorted ranges. */
function subsetSums(base: number, deltas: readonly number[]): Range[] {
  // Leaving out a negative delta is the same as including it and adding its magnitude.
  const least = deltas.reduce((sum, delta) => sum + Math.min(delta, 0), base);
  const counts = new Map<number, number>();
  for (const delta of deltas) counts.set(Math.abs(delta), (counts.get(Math.abs(delta)) ?? 0) + 1);
  // Bit i is set if least + i is a sum. Batches of 1, 2, 4, ... equal deltas can make up any number of them.
  let bits = 1n;
  for (const [size, count] of counts)
    for (let left = count, batch = 1; left > 0; left -= batch, batch *= 2)
      bits |= bits << BigInt(size * Math.min(batch, left));
  const digits = [...bits.toString(2)].reverse().join('');
  return [...digits.matchAll(/1+/g)].map(({ 0: run, index }) => [least + index, least + index + run.length - 1]);
}

const MAX_LISTED = 8;

function rangesText(ranges: readonly Range[]): string {
  const texts = ranges.map(([least, most]) => (least === most ? `${least}` : `${least} to ${most}`));
  return (texts.length > MAX_LISTED ? [...texts.slice(0, MAX_LISTED - 1), '...', texts.at(-1)] : texts).join(', ');
}

function checkFinalReads(operations: readonly Operation[]): Finding {
  const reads = succeeded(operations, FINAL_READ);
  if (reads.length === 0) return unevaluated('no final read succeeded');
  const acknowledged = succeeded(operations, 'add');
  const indefinite = operations.filter(({ f, outcome }) => f === 'add' && outcome !== 'ok' && outcome !== 'fail');
  const sum = acknowledged.reduce((total, { input }) => total + (input as number), 0);
  const ranges = subsetSums(
    sum,
    indefinite.map(({ input }) => input as number),
  );
  const wrong = reads.filter(
    ({ output }) => typeof output !== 'number' || !ranges.some(([least, most]) => output >= least && output <= most),
  );
  const expected =
    `the sum of ${plural(acknowledged.length, 'acknowledged add')} is ${sum}` +
    (indefinite.length === 0 ? '' : `, and ${plural(indefinite.length, 'indefinite add')} allow ${rangesText(ranges)}`);
  const values = reads.map(({ output }) => output);
  const [first] = wrong;
  if (first !== undefined) {
    const sentence = `${describe(first)} returned ${show(first.output)}, but ${expected}`;
    const facts = { values, acceptable: ranges };
    // No single add is to blame, so the witness lists them only if there are few.
    const adds = [...acknowledged, ...indefinite].filter(({ input }) => input !== 0);
    return violated('wrong sum', sentence, [...(adds.length <= MAX_LISTED ? adds : []), first], { facts });
  }
  if (acknowledged.length + indefinite.length === 0) return unevaluated('no client added to the counter');
  return held(`${plural(reads.length, 'final read')} returned ${[...new Set(values)].join(', ')}; ${expected}`);
}

/** Maelstrom's counter client treats every error of an add as indefinite. */
const add = (delta: number): ClientOperation =>
  operation({ f: 'add', input: delta }, 'no error', function* () {
    yield* rpc({ type: 'add', delta });
  });

const read = (f: string): ClientOperation =>
  operation({ f }, 'any error', function* () {
    return toPlain((yield* rpc({ type: 'read' }, { value: integer })).value);
  });

/** `addShare` is the fraction of the operations that are adds. */
const counter = (concurrency: number, leastDelta: number, addShare: number): Workload => ({
  hasFinalPhase: true,
  clients: (random) =>
    Array.from({ length: concurrency }, () => ({
      next: () => (random.chance(addShare) ? add(random.between(leastDelta, 4)) : read('read')),
      final: once(() => read(FINAL_READ)),
    })),
  checks: () => [
    historyCheck(
      'final reads return the sum',
      'every final read returns the sum of the acknowledged adds and some of the indefinite ones',
      (view) => checkFinalReads(view.operations),
    ),
    ...replyChecks(),
  ],
  metrics: () => ({}),
});

export const pnCounter: WorkloadFactory = ({ concurrency }) => counter(concurrency, -5, 1 / 2);

/** Maelstrom drops the negative half of the pn-counter's adds, which leaves one add for every two reads. */
export const gCounter: WorkloadFactory = ({ concurrency }) => counter(concurrency, 0, 1 / 3);
