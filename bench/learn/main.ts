/**
 * `npm run bench:learn`: learns generated designs back from their traces, and exits with 1 if a comparison is outside
 * the tolerance. `--first` and `--designs` choose the seeds, `--requests` and `--recording` the size and the
 * seed of each recording, and `--show` prints both designs. `--growth` measures time and memory instead.
 */
import { parseArgs } from 'node:util';
import { growth, measureLearning } from './growth.ts';
import { roundTrip, type Comparison, type Difference } from './round-trip.ts';

const { values } = parseArgs({
  options: {
    first: { type: 'string', default: '1' },
    designs: { type: 'string', default: '40' },
    requests: { type: 'string', default: '20000' },
    recording: { type: 'string' },
    show: { type: 'boolean', default: false },
    growth: { type: 'boolean', default: false },
    measure: { type: 'string' },
  },
});

const percent = (fraction: number): string => `${(100 * fraction).toFixed(1)}%`;
const differenceText = ({ value, error }: Difference): string => `${percent(value)} ±${percent(error)}`;

function comparisonText(one: Comparison): string {
  const figures = 'p50' in one ? `, p50 ${differenceText(one.p50)}, p95 ${differenceText(one.p95)}` : '';
  return `${one.load}× load, ${percent(one.utilisation)} busy: ${one.outcome}${figures}`;
}

function compareAll(): void {
  const counts = { within: 0, outside: 0, undetermined: 0, 'too busy': 0 };
  const covered: boolean[] = [];
  for (let n = 0; n < Number(values.designs); n++) {
    const seed = String(Number(values.first) + n);
    const trip = roundTrip(seed, Number(values.requests), undefined, values.recording);
    if (values.show) console.log(`${trip.original}\n${trip.learned}`);
    covered.push(...trip.covered);
    for (const one of trip.comparisons) {
      counts[one.outcome]++;
      console.log(`design ${seed}, ${comparisonText(one)}`);
    }
  }
  for (const [outcome, count] of Object.entries(counts)) console.log(`${outcome}: ${count}`);
  console.log(`true cores in the learned range: ${covered.filter(Boolean).length} of ${covered.length}`);
  if (counts.outside > 0) process.exitCode = 1;
}

if (values.measure !== undefined) console.log(measureLearning(values.measure));
else if (values.growth) for (const line of growth(values.first, process.argv[1] as string)) console.log(line);
else compareAll();
