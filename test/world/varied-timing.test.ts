import { expect, test } from '@jest/globals';
import { ms } from '../../sim/base/time.ts';
import { MAX_READ_DELAY, VariedTiming } from '../../sim/world/varied-timing.ts';

const TIMES = Array.from({ length: 1_000 }, (_, i) => i * 700);

test.each(['a', 'b', 'c'])('some reads are late, by a bounded delay that ends on a common grid (seed %s)', (seed) => {
  const timing = new VariedTiming(seed);
  const late = TIMES.map((now) => [now, timing.readDelay('api', now)]).filter(([, delay]) => delay !== 0);
  expect(late.length).toBeGreaterThan(100);
  expect(late.length).toBeLessThan(660);
  expect(late.filter(([now, delay]) => delay < 0 || delay > MAX_READ_DELAY || (now + delay) % ms(2) > 0)).toEqual([]);
});

test('the delays of a machine depend on the seed, and not on the reads of other machines', () => {
  const delays = (seed, machines) => {
    const timing = new VariedTiming(seed);
    return TIMES.map((now) => machines.map((machine) => timing.readDelay(machine, now))[0]);
  };
  const alone = delays('a', ['api']);
  expect(delays('a', ['api', 'db'])).toEqual(alone);
  expect(delays('a', ['db'])).not.toEqual(alone);
  expect(delays('b', ['api'])).not.toEqual(alone);
});

test('40% of the requests join a burst, but none is more than 500 ms early', () => {
  const timing = new VariedTiming('a');
  const share = (wait) => TIMES.filter(() => timing.joinsBurst('load', wait)).length / TIMES.length;
  expect(share(ms(500))).toBeCloseTo(0.4, 1);
  expect(share(ms(500) + 1)).toBe(0);
});
