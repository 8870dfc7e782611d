import { measureRecovery, RecoveryMeter } from '../../sim/check/recovery-time.ts';
import { ms, NEVER, RandomStream, s } from '../../sim/index.ts';
import { recoveryOracle } from './recovery-oracle.ts';

/** Generates 20 s of requests in phases that differ in rate, error rate and latency. The last fault ends at about 8 s. */
function generate(seed) {
  const random = new RandomStream(String(seed), 'recovery');
  const rate = random.pick([5, 40, 150]);
  const flaky = random.pick([0, 0, 0.05]);
  const requests = [];
  for (let at = 0; at < s(20);) {
    const isHealthy = at < s(4) || random.chance(0.6);
    const [errors, latency] = isHealthy ? [flaky, ms(5)] : [random.pick([0, 0.3, 1]), random.pick([ms(5), s(1), s(4)])];
    const gap = s(1) / rate / random.pick([1, 1, 1, 4]);
    // Whole milliseconds make ties between steps common.
    for (const until = at + ms(200 + random.int(3000)); at < until; at += ms(random.int(Math.ceil(gap / 500) + 1))) {
      const completedAt = at + ms(1 + random.int((2 * latency) / 1000));
      const outcome = completedAt > s(20) ? 'pending' : random.chance(errors) ? 'fail' : 'ok';
      if (at < s(20))
        requests.push({ invokedAt: at, completedAt: outcome === 'pending' ? NEVER : completedAt, outcome });
    }
  }
  const unsent = random.chance(0.3) ? [{ first: ms(7000 + random.int(9000)), every: ms(20), count: 80 }] : [];
  const span = { firstFaultAt: s(5), from: s(8) + 1, end: s(20), share: random.pick([0.5, 0.9, 1]) };
  return { ...span, requests, unsent: () => unsent };
}

test('the streaming meter agrees with the oracle @slow', () => {
  const seen = new Set();
  for (let seed = 0; seed < 150; seed++) {
    const input = generate(seed);
    const expected = recoveryOracle(input);
    expect([seed, measureRecovery(input)]).toMatchObject([seed, expected]);
    seen.add(`${expected.status} ${expected.time > 0}`);
  }
  expect([...seen]).toEqual(expect.arrayContaining(['recovered true', 'recovered false', 'not recovered true']));
});

test('it gives no result for requests that are out of order', () => {
  const input = generate(1);
  const meter = new RecoveryMeter(input);
  for (const request of input.requests.toReversed()) meter.add(request);
  expect(meter.finish()).toBeUndefined();
});
