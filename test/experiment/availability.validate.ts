/** Compares the availability estimated from forced failures with long runs in which machines fail at random. */
import { expect, test } from '@jest/globals';
import { machinesOf, parseDesign, scenarioOf } from '../../design/index.ts';
import { crash, measureAvailability, RandomStream, run, s, schedule, type Fault } from '../../sim/index.ts';

/** Machines are up for 90 s and down for 10 s. The database is up for 190 s and down for 10 s. */
const design = (length: string) =>
  parseDesign(
    `question: x
duration: ${length}
components:
  users: { type: clients, rate: 10/s, calls: front }
  front: { type: load balancer, health check: every 100ms, calls: web }
  web: { type: server, instances: 2, mtbf: 90s, mttr: 10s, calls: data }
  data: { type: kv store, mtbf: 190s, mttr: 10s }
`,
    'random-failures',
  ).design;

const SEEDS = 20;
const LENGTH = 4_000;

/** Generates failures with exponential times to failure and to repair. */
function failuresOf(seed: string, node: string, up: number): Fault[] {
  const random = new RandomStream(seed, `failures/${node}`);
  const lasts = (mean: number): number => Math.max(1, Math.round(s(-mean * Math.log(1 - random.next()))));
  const faults: Fault[] = [];
  for (let at = lasts(up); ;) {
    const down = lasts(10);
    if (at + down >= s(LENGTH)) return faults;
    faults.push(crash({ node, at, for: down }));
    at += down + lasts(up);
  }
}

test(`forced failures give the same availability as ${SEEDS} runs of ${LENGTH} s with random failures`, () => {
  const short = design('5s');
  const { availability } = measureAvailability(scenarioOf(short), {
    machines: machinesOf(short),
    sites: [],
    seed: '1',
  });
  expect(availability).toBeCloseTo((1 - 0.1 * 0.1) * 0.95, 6);
  const long = scenarioOf(design(`${LENGTH}s`));
  const shares = Array.from({ length: SEEDS }, (_, k) => {
    const seed = `random/${k}`;
    const faults = [
      ...failuresOf(seed, 'web.1', 90),
      ...failuresOf(seed, 'web.2', 90),
      ...failuresOf(seed, 'data', 190),
    ];
    const { operations } = run(long, { seed, faults: schedule(faults) });
    return operations.filter(({ outcome }) => outcome === 'ok').length / operations.length;
  });
  const mean = shares.reduce((sum, share) => sum + share, 0) / SEEDS;
  const variance = shares.reduce((sum, share) => sum + (share - mean) ** 2, 0) / (SEEDS - 1);
  expect(Math.abs(mean - availability)).toBeLessThan(4 * Math.sqrt(variance / SEEDS));
});
