/** Validates every rate limiter in front of every kind of backend under faults. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { Trace } from '../../../sim/trace/trace.ts';
import { drive } from '../../support/bare-world.ts';
import { injectIncident, incidents } from '../../support/incident.ts';
import { AT_REST, PAIRS, chainOf, expectOneCompletionEach } from './limited-chain.ts';

describe.each(PAIRS)('$name', ({ limiting, backend }) => {
  test('every operation completes once under crashes, pauses and overload, with and without tracing', async () => {
    const names = ['client', 'limiter', ...backend.parts];
    const property = fc.property(incidents(names.length, 900), fc.string({ minLength: 1 }), (befalling, seed) => {
      const hexes = [undefined, new Trace({})].map((trace) => {
        const chain = chainOf(limiting, backend, {
          seed,
          trace,
          gap: '8ms',
          operations: 100,
          deadline: '100ms',
          limit: 60,
        });
        const { world } = chain;
        for (const incident of befalling) injectIncident(world, world.named(names[incident.which] as string), incident);
        drive(world, AT_REST);
        expectOneCompletionEach(chain, true);
        return world.digest.hex();
      });
      expect(hexes[1]).toBe(hexes[0]);
    });
    await fc.assert(property, { numRuns: 6 });
  });
});
