/**
 * The wait and deadlock rates of two-phase locking (Gray and Reuter 1992; Gray, Helland, O'Neil and Shasha, SIGMOD
 * 1996).
 *
 * Consider M transactions that each lock A of N rows. At its i-th lock, a transaction holds i-1 locks, and waits for
 * another one that holds h with probability h/N. That one then needs one of the i-1 with probability (A-h)(i-1)/N. With
 * h uniform from 1 to A, summed over all i and all other transactions, the deadlock rate per transaction is
 * (M-1)·A(A-1)²(A+1)/12N²: Gray's A⁴/N² with a smaller constant. This ignores longer cycles and high contention, so it
 * only applies when waits are rare. Small systems are computed exactly.
 */
import { expect, test } from '@jest/globals';
import { isolationState, TransactionTable, twoPhaseLocking } from '../../../models/index.ts';
import { numbers } from '../../check/register-histories.ts';
import { judge, type Cell } from '../oracle-table.ts';
import { exactRates, type LockLoad, type LockRates } from './exact-rates.ts';

/**
 * Measures the rates per transaction over `count` transactions. Each worker has its own offset within a time unit, so
 * no two act simultaneously.
 */
function rates({ size, locks, rows }: LockLoad, count: number, seed: number): LockRates {
  const below = numbers(seed);
  const table = new TransactionTable(twoPhaseLocking({ predicates: false }));
  const state = isolationState();
  const workers = Array.from({ length: size }, () => ({
    id: table.begin(state),
    taken: below(locks),
    isWaiting: false,
  }));
  const order = workers.map((_, worker) => worker);
  let begun = 0;
  let waits = 0;
  let deadlocks = 0;
  const again = (worker: (typeof workers)[number]): void => {
    Object.assign(worker, { id: table.begin(state), taken: 0, isWaiting: false });
    begun++;
  };
  while (begun < count) {
    if (workers.every(({ isWaiting }) => isWaiting))
      throw new Error('all transactions wait, and no deadlock was found');
    for (const at of order) {
      const worker = workers[at] as (typeof workers)[number];
      if (worker.isWaiting) continue;
      const settled = [];
      if (worker.taken === locks) {
        settled.push(...table.commit(state, worker.id).settled);
        again(worker);
      }
      const step = table.execute(state, worker.id, { op: 'write', key: String(below(rows)), value: 1 });
      settled.push(...step.settled);
      worker.taken++;
      if (step.outcome.kind === 'waits') {
        waits++;
        worker.isWaiting = true;
        const victims = table.breakDeadlock(state, worker.id);
        deadlocks += victims.filter(({ outcome }) => outcome.kind === 'aborted').length;
        settled.push(...victims);
      }
      for (const { transaction, outcome } of settled) {
        const other = workers.find(({ id }) => id === transaction);
        if (other === undefined) continue;
        other.isWaiting = false;
        if (outcome.kind === 'aborted') again(other);
      }
    }
  }
  return { waits: waits / begun, deadlocks: deadlocks / begun };
}

/** The number of transactions per seed. `ORRERY_TRANSACTIONS=200000` gives a million per load. */
const COUNT = Number(process.env['ORRERY_TRANSACTIONS'] ?? 30_000);
const SEEDS = [1, 2, 3, 4, 5];
const TOTAL = COUNT * SEEDS.length;

const measured = (load: LockLoad, luck: number): readonly LockRates[] =>
  SEEDS.map((seed) => rates(load, COUNT, seed + luck * SEEDS.length));

/**
 * Pools the deadlocks of all seeds. They are rare and nearly independent, so a count with mean n varies by about √n.
 */
const deadlocks = (name: string, runs: readonly LockRates[], published: number): Cell => ({
  name,
  published,
  figures: [runs.reduce((sum, run) => sum + run.deadlocks, 0) / runs.length],
  absolute: (4 * Math.sqrt(published * TOTAL)) / TOTAL,
});

const pairwise = ({ size, locks, rows }: LockLoad): number =>
  ((size - 1) * locks * (locks - 1) ** 2 * (locks + 1)) / (12 * rows * rows);

test('[E13e] two-phase locking: waits and deadlocks per transaction', () => {
  const few = { size: 20, locks: 4, rows: 2_000 };
  const many = { size: 20, locks: 8, rows: 8_000 };
  const small = measured(few, 0);
  const large = measured(many, 1);
  const waits = (runs: readonly LockRates[]): number[] => runs.map((run) => run.waits);
  judge([
    { name: '[E13e] waits, 20 × 4 of 2,000 rows', published: 0.095, figures: waits(small), tolerance: 0.04 },
    { name: '[E13e] waits, 20 × 8 of 8,000 rows', published: 0.0855, figures: waits(large), tolerance: 0.04 },
    deadlocks('[E13e] deadlocks, 20 × 4 of 2,000 rows', small, pairwise(few)),
    deadlocks('[E13e] deadlocks, 20 × 8 of 8,000 rows', large, pairwise(many)),
  ]);
});

test.each([
  { size: 2, locks: 4, rows: 40 },
  { size: 3, locks: 2, rows: 10 },
])('[E13e] $size × $locks of $rows rows deadlock at the exact rate', (load) => {
  const expected = exactRates(load);
  const name = `${load.size} × ${load.locks} of ${load.rows} rows`;
  const runs = measured(load, 2);
  const cell = deadlocks(`[E13e] deadlocks, ${name}`, runs, expected.deadlocks);
  // The tolerance must be tight enough to detect one missed or false deadlock in eight.
  expect(cell.absolute).toBeLessThan(expected.deadlocks / 8);
  judge([
    cell,
    {
      name: `[E13e] waits, ${name}`,
      published: expected.waits,
      figures: runs.map(({ waits }) => waits),
      tolerance: 0.01,
    },
  ]);
});

test('[E13e] when waits are rare, the exact rates match the pairwise formula', () => {
  const load = { size: 2, locks: 4, rows: 2_000 };
  expect(exactRates(load).deadlocks / pairwise(load)).toBeCloseTo(1, 2);
});
