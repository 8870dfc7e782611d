/**
 * Tests serializable levels against a brute-force oracle that runs the committed transactions in every serial order.
 */
import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  mysql,
  optimisticValidation,
  playSchedule,
  postgres,
  sqlServer,
  twoPhaseLocking,
} from '../../../models/index.ts';

const ROWS = { 1: 1, 2: 2 };
const FORMS = [
  (a) => `r${a}`,
  (a) => `r value=${a}`,
  (a) => `lock ${a}`,
  (a) => `lock value=${a}`,
  (a, b) => `w${a}=${b}`,
  (a) => `w${a}+=1`,
  (a, b) => `set value=${a} to ${b}`,
  (a, b) => `insert ${a}=${b}`,
  (a) => `delete ${a}`,
  (a) => `delete value=${a}`,
];

const small = fc.integer({ min: 1, max: 3 });
const statement = fc.tuple(fc.constantFrom(...FORMS), small, small).map(([form, a, b]) => form(a, b));
const lines = fc.array(fc.tuple(small, statement), { minLength: 3, maxLength: 9 });
/** Each transaction commits at some point after its last statement. */
const schedules = fc.tuple(lines, fc.array(fc.nat(3), { minLength: 3, maxLength: 3 })).map(([drawn, waits]) => {
  const schedule = drawn.map(([transaction, text]) => `T${transaction} ${text}`);
  for (const [i, wait] of waits.entries())
    schedule.splice(schedule.findLastIndex((line) => line.startsWith(`T${i + 1}`)) + 1 + wait, 0, `T${i + 1} c`);
  return schedule;
});

const ordersOf = (names) =>
  names.length < 2
    ? [names]
    : names.flatMap((name, i) => ordersOf(names.toSpliced(i, 1)).map((rest) => [name, ...rest]));

/** Returns the reads and writes of the given transactions, and the final rows. */
const seenBy = ({ steps, rows }, names) => ({
  rows,
  seen: names.map((name) =>
    steps
      .filter((step) => step.transaction === name && step.outcome === 'done' && step.statement !== 'c')
      .map((step) => Object.fromEntries(step.rows)),
  ),
});

test.each([
  postgres('serializable'),
  mysql('serializable'),
  sqlServer('serializable'),
  ...['graph', 'timeout', 'wait-die', 'wound-wait'].map((deadlocks) => twoPhaseLocking({ deadlocks })),
  optimisticValidation(),
])(
  'under $name all transactions end, and those that commit see what they would in some serial order @slow',
  async (level) => {
    await fc.assert(
      fc.property(schedules, (schedule) => {
        const played = playSchedule(level, ROWS, schedule);
        const ends = Object.entries(played.transactions);
        expect(ends.filter(([, end]) => end === 'waiting' || end === 'open')).toEqual([]);
        const committed = ends.flatMap(([name, end]) => (end === 'committed' ? [name] : []));
        const serial = ordersOf(committed).map((order) =>
          playSchedule(
            postgres(),
            ROWS,
            order.flatMap((name) => schedule.filter((line) => line.startsWith(name))),
          ),
        );
        expect(serial.map((one) => seenBy(one, committed))).toContainEqual(seenBy(played, committed));
      }),
      { numRuns: 500 },
    );
  },
);
