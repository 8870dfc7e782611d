/** The interval of a mean latency, on queues computed by Lindley's recursion. coverage.validate.ts measures the same through `sweep`. */
import { describe, expect, test } from '@jest/globals';
import { estimate } from '../../sim/experiment/estimate.ts';
import { LatencyIntervals } from '../../sim/experiment/latency-interval.ts';
import { sweep, type RunResult, type SweepPoint } from '../../sim/index.ts';
import { RandomStream } from '../../sim/random/stream.ts';
import { queue } from './queue-coverage.ts';

const RUN = 30e6;
const SERVICE_TIME = 10_000;

interface Run {
  readonly mean: number;
  readonly result: RunResult;
}

/** Creates a run with one operation in each tenth, whose latency is the mean of that tenth. */
function runOf(latencies: readonly number[]): Run {
  const operations = latencies.map((latency, i) => {
    const invokedAt = (i * RUN) / latencies.length;
    return { client: 'c', outcome: 'ok', invokedAt, completedAt: invokedAt + latency };
  });
  const result = { operations, faults: [], engine: { reached: RUN } } as unknown as RunResult;
  return { mean: estimate(latencies).mean, result };
}

/** An M/M/1 queue that starts empty. */
function queueRun(load: number, random: RandomStream): Run {
  const exponential = (mean: number): number => -mean * Math.log(1 - random.next());
  let latency = 0;
  const requests = Math.round((RUN * load) / SERVICE_TIME / 10);
  const tenths = Array.from({ length: 10 }, () => {
    let sum = 0;
    for (let i = 0; i < requests; i++)
      sum += latency = Math.max(0, latency - exponential(SERVICE_TIME / load)) + exponential(SERVICE_TIME);
    return sum / requests;
  });
  return runOf(tenths);
}

function intervalOf(runs: readonly Run[]): { mean: number; corrected: number; student: number } {
  const intervals = new LatencyIntervals(['latency.mean'], 0);
  for (const { result } of runs) intervals.add(result);
  const means = runs.map(({ mean }) => mean);
  const { mean, halfWidth } = intervals.estimate('latency.mean', means);
  return { mean, corrected: halfWidth, student: estimate(means).halfWidth };
}

function coverageAt(load: number, sweeps: number): { corrected: number; student: number } {
  const random = new RandomStream('coverage', String(load));
  const all = Array.from({ length: sweeps }, () => intervalOf(Array.from({ length: 5 }, () => queueRun(load, random))));
  const share = (width: 'corrected' | 'student'): number =>
    all.filter((one) => Math.abs(one.mean - SERVICE_TIME / (1 - load)) <= one[width]).length / sweeps;
  return { corrected: share('corrected'), student: share('student') };
}

describe('the 95 % interval of a mean latency', () => {
  test("contains the true mean at 90 % load, where Student's is too narrow @slow", () => {
    const { corrected, student } = coverageAt(0.9, 400);
    expect(student).toBeLessThan(0.91);
    expect(Math.abs(corrected - 0.95)).toBeLessThan(0.03);
  });

  test("stays close to Student's when run means are normal, whatever trend the runs share", () => {
    const random = new RandomStream('coverage', 'trend');
    const ratios = Array.from({ length: 200 }, () => {
      const ramp = (): number[] => Array.from({ length: 10 }, (_, i) => 10_000 * (i + 1) + 100 * random.next());
      const { corrected, student } = intervalOf(Array.from({ length: 10 }, () => runOf(ramp())));
      return corrected / student;
    }).sort((a, b) => a - b);
    expect(ratios[100]).toBeLessThan(1.1);
    expect(ratios.at(-1)).toBeLessThan(4);
  });

  test('has width 0 for identical runs, and is infinite for one run', () => {
    const run = runOf(Array(10).fill(500));
    expect(intervalOf([run, run, run]).corrected).toBe(0);
    expect(intervalOf([run]).corrected).toBe(Infinity);
  });

  test('is what a sweep reports, overall and for a client, around the unchanged mean', () => {
    const figures = ['latency.mean', 'c/latency.mean', 'goodput'];
    const options = { seed: 'a', metrics: figures, grid: { load: [0.9] }, params: { lasts: '30s' } };
    const [place] = [...sweep(queue, options)] as [SweepPoint];
    const plain = (name: string) => estimate(place.runs[name] ?? []);
    expect(place.figures['goodput']).toEqual(plain('goodput'));
    for (const name of ['latency.mean', 'c/latency.mean']) {
      expect(place.figures[name]?.mean).toBe(plain(name).mean);
      expect(place.figures[name]?.halfWidth).toBeGreaterThan(plain(name).halfWidth);
    }
  });
});
