import { readFileSync, readdirSync } from 'node:fs';
import { expect, test } from '@jest/globals';
import { machinesOf, parseDesign, scenarioOf } from '../../design/index.ts';
import { kill, measureAvailability, run, s, type AvailabilityResult } from '../../sim/index.ts';

const FOLDER = 'examples/journey';

/**
 * Measures availability with two seconds of requests at a tenth of the load, which is enough to see which requests
 * succeed.
 */
function availabilityOf(step: string, change = (text: string): string => text): AvailabilityResult {
  const file = readdirSync(FOLDER).find((name) => name.endsWith(`${step}.yaml`)) as string;
  const text = readFileSync(`${FOLDER}/${file}`, 'utf8')
    .replace('200/s | 2000/s', '20/s')
    .replace('duration: 8s', 'duration: 5s');
  const { design, problems } = parseDesign(change(text), step);
  expect(problems).toEqual([]);
  return measureAvailability(scenarioOf(design), { machines: machinesOf(design), sites: [], seed: '1' });
}

test.each([
  ['one-server', 0.99],
  ['database-apart', 0.98505],
  ['balancer', 0.993906],
  ['replica', 0.998875],
  ['second-balancer', 0.999874],
])('[I4a] the availability of %s follows the product law @slow', (step, availability) => {
  expect(availabilityOf(step).availability).toBeCloseTo(availability, 6);
});

test('machines that fail more often make a system less available', () => {
  const often = availabilityOf('database-apart', (text) => text.replace('mtbf: 199h', 'mtbf: 9h'));
  expect(often.availability).toBeCloseTo(0.99 * 0.9, 6);
});

test('requests that fail without any fault also reduce availability', () => {
  const { answered, availability, busiest } = availabilityOf('one-server', (text) =>
    text.replace('exponential 5ms', '200ms').replace('cores: 2', 'cores: 1'),
  );
  expect(busiest?.share).toBeGreaterThan(0.95);
  expect(answered).toBeLessThan(0.5);
  expect(availability).toBeCloseTo(answered * 0.99, 6);
});

test('[I4] two data centres survive the loss of either, because DNS and the replicas fail over @slow', () => {
  const text = readFileSync(`${FOLDER}/09-two-data-centres.yaml`, 'utf8');
  const scenario = scenarioOf(parseDesign(text, 'step').design);
  for (const region of ['east', 'west']) {
    // The CDN is not in the data centre, so only a deep health check notices the loss.
    const nodes = machinesOf(parseDesign(text, 'step').design).flatMap(({ nodes: ids, zones, up }) =>
      ids.filter((_, i) => up < 1 && zones[i]?.startsWith(region)),
    );
    const faults = nodes.map((node) => kill({ node, at: '2s', for: '2.5s' }));
    const { operations } = run(scenario, { seed: '1', params: { 'visitors.rate': '50/s' }, faults });
    const outcomes = (from, to) =>
      new Set(
        operations.filter(({ invokedAt }) => invokedAt >= s(from) && invokedAt < s(to)).map(({ outcome }) => outcome),
      );
    expect(outcomes(2, 2.5).size).toBeGreaterThan(1);
    expect([...outcomes(3.6, 7)]).toEqual(['ok']);
  }
});
