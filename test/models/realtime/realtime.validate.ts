/** Validates the request rate of a long-polling device against the closed form (10 seeds × 2,000 polls). */
import { test } from '@jest/globals';
import { maths, ms, s } from '../../../sim/index.ts';
import { drive } from '../../support/bare-world.ts';
import { judge, seedsFor } from '../oracle-table.ts';
import { liveWorld } from './live-world.ts';

const HOLD = 30;
const GAP = 0.1;

/** Returns the expected polls per second when `rate` messages arrive per second. */
const expected = (rate: number): number => 1 / ((maths.exp(-rate * GAP) * (1 - maths.exp(-rate * HOLD))) / rate + GAP);

test.each([0.01, 0.1, 1, 3])('[A9a] %d messages per second', (rate) => {
  const name = `[A9a] λ=${rate} T=${HOLD} r=${GAP}`;
  const time = s(2_000 / expected(rate));
  const figures = seedsFor(name, 10).map((seed) => {
    const live = liveWorld({
      seed,
      rate,
      device: { by: 'long-polling', hold: s(HOLD), pollInterval: ms(GAP * 1_000) },
    });
    drive(live.world, time);
    return live.count('d1', 'polls') / (time / s(1));
  });
  judge([{ name, published: expected(rate), figures, tolerance: 0.02 }]);
});
