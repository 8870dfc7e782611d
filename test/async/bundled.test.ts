/** The bundled scenarios with async nodes. */
import { describe, expect, test } from '@jest/globals';
import { asyncGroups } from '../../cli/load/bundled-scenarios.ts';
import { explore, inOwnTurn, profileNamed, run } from '../../sim/index.ts';

const DIGESTS = {
  'async-election': 'fd5a46eb1d06cdd8',
  'async-election-term-check': '81dd195db684abf3',
  'async-limiter': 'fb7b3fedc4c49cf2',
  'async-limiter-atomic': '617d877c7fd7fe2f',
  'async-pool': '9e61019bf30bd0e1',
  'async-pool-acquire-first': 'af519cda630d6a21',
};

describe.each(asyncGroups.flat())('$name', (scenario) => {
  test.each([false, true])('has the expected outcome and its digest, with recording %s', async (record) => {
    const result = await inOwnTurn(() => run(scenario, { seed: scenario.seed, record }));
    expect(result).toMatchObject({ expectation: { met: true }, diagnostics: [], digest: DIGESTS[scenario.name] });
    expect(result.faults.filter(({ effects }) => effects === 0)).toEqual([]);
  });
});

test.each(asyncGroups.map(([broken, fixed]) => ({ broken, fixed })))(
  'a search fails $broken.name, and passes its fix @slow',
  async ({ broken, fixed }) => {
    // An exercise rejects injected faults.
    const profile = profileNamed(broken.needs?.report === 'exercise' ? 'none' : 'mixed');
    const findings = (scenario, count) =>
      inOwnTurn(() =>
        [...explore(scenario, { seed: '1', count, profile, bail: true })].filter((event) => 'finding' in event),
      );
    expect(await findings(broken, 1000)).toHaveLength(1);
    expect(await findings(fixed, 150)).toEqual([]);
  },
);
