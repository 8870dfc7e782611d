import { expect, test } from '@jest/globals';
import { run } from '../../sim/index.ts';
import retryStormDesigns from '../../scenarios/retry-storm.ts';
import { designOf } from '../support/design.ts';

const naive = designOf(retryStormDesigns, 'retry-storm');
const budgeted = designOf(retryStormDesigns, 'retry-storm-budgeted');

test.each(['retry-storm', 'second'])(
  'the retry storm outlasts its trigger and the retry budget prevents it, with seed %s @slow',
  (seed) => {
    const storm = run(naive, { seed });
    const calm = run(budgeted, { seed });
    expect([storm.expectation, calm.expectation]).toMatchObject([{ met: true }, { met: true }]);
    expect(storm.schedule).toEqual(calm.schedule);
    for (const { faults } of [storm, calm]) expect(faults[0]?.effects).toBeGreaterThan(50);
    const total = (result: typeof storm, name: string): number =>
      result.metrics.counters
        .filter((c) => c.name === name && c.scope.startsWith('c'))
        .reduce((sum, c) => sum + c.value, 0);
    expect(total(storm, 'retries')).toBeGreaterThan(2 * total(storm, 'offered'));
    // The budget is 10 initial tokens for each of 10 clients, plus 10 % of the requests.
    expect(total(calm, 'retries')).toBeLessThanOrEqual(100 + 0.1 * total(calm, 'offered'));
  },
);

test('aggressive retries cause no failures while the database is fast', () => {
  const { verdicts, metrics } = run(naive, { seed: 'quiet', faults: [], baseline: false });
  const failures = metrics.counters.filter((c) => (c.name === 'fail' || c.name === 'info') && c.scope.startsWith('c'));
  expect(failures.reduce((sum, c) => sum + c.value, 0)).toBe(0);
  expect(verdicts.find(({ check }) => check === 'an operation is retried')?.status).toBe('violated');
});
