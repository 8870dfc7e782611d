/**
 * The 95 % intervals of `sweep` contain the mean latency of M/M/1 theory about 95 % of the time.
 * `ORRERY_SWEEPS=1000 npm run validate -- experiment/coverage` measures that to within one or two points.
 */
import { afterAll, expect, test } from '@jest/globals';
import { coverageOf } from './queue-coverage.ts';

const SWEEPS = Number(process.env['ORRERY_SWEEPS'] ?? 100);
if (!Number.isSafeInteger(SWEEPS) || SWEEPS < 1) throw new Error('ORRERY_SWEEPS: expected an integer of at least 1');

/** Three standard errors of an observed fraction whose true value is 0.95. */
const SAMPLING_ERROR = 3 * Math.sqrt((0.95 * 0.05) / SWEEPS);

const table: string[] = [];
afterAll(() => console.log(['load | run | runs | Student | reported | width ratio | warned', ...table].join('\n')));

test.each([
  { load: 0.9, lasts: '30s', replications: 5 },
  { load: 0.5, lasts: '30s', replications: 5 },
])(
  'load $load, $replications runs of $lasts',
  (experiment) => {
    const { student, reported, widening, warned } = coverageOf(experiment, SWEEPS);
    const measured = [student, reported, widening, warned].map((value) => value.toFixed(3));
    table.push([...Object.values(experiment), ...measured].join(' | '));
    expect(Math.abs(reported - 0.95)).toBeLessThanOrEqual(SAMPLING_ERROR);
  },
  60_000 + 5_000 * SWEEPS,
);
