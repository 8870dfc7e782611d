import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { crash, ms, run, s } from '../../../sim/index.ts';
import designs from '../../../scenarios/traffic-split.ts';

const [drawn, pinned] = designs;

/** Generates crashes of the two sides and the traffic split. Each may crash several times, and always restarts. */
const crashes = fc.array(
  fc.record({
    node: fc.constantFrom('live', 'next', 'split'),
    at: fc.integer({ min: s(1), max: s(12) }),
    for: fc.integer({ min: ms(50), max: s(3) }),
  }),
  { maxLength: 6 },
);

/** Returns whether a user saw the old version after the new one, and how many requests the new one served. */
function trial(design: (typeof designs)[number] | undefined, faults: readonly Parameters<typeof crash>[0][]) {
  if (design === undefined) throw new Error('there is no such design');
  const { verdicts, operations } = run(design, { seed: 'trial', faults: faults.map((one) => crash(one)) });
  const [first] = verdicts;
  return { status: first?.status, tried: operations.filter(({ output }) => output === 'next').length };
}

test('[A13f] a user who gets the new version keeps it across any crashes @slow', async () => {
  await fc.assert(
    fc.property(crashes, (faults) => {
      expect(trial(pinned, faults).status).toBe('held');
    }),
    { numRuns: 15 },
  );
});

test('[A13f] half of the requests is not half of the users', () => {
  expect(trial(pinned, []).tried).toBeGreaterThan(100);
  expect(trial(drawn, []).status).toBe('violated');
});
