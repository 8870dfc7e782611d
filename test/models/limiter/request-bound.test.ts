import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { burstAndRate, inAnyWindow, requestsWithin } from '../../../models/index.ts';
import { defineActor, defineScenario, holds, run } from '../../../sim/index.ts';

/** Returns the verdict on requests that last from `at` for `length` µs. */
function verdictOn(requests, bound, options) {
  const request = function* ({ at, length, key, background, outcome, by }, session, ctx) {
    yield* ctx.sleep(at);
    const operation = ctx.invoked({ f: 'get', key, background }, `${session}`);
    yield* ctx.sleep(length);
    ctx.completed(operation, outcome, undefined, by === undefined ? undefined : { id: by });
  };
  const start = (_, ctx) => requests.forEach((one, i) => ctx.spawn(request(one, i, ctx)));
  const scenario = defineScenario({
    name: 'bound',
    question: 'Does the bound hold?',
    duration: '1s',
    recovery: false,
    expect: holds(),
    build: ({ world }) => world.node('client', { actor: defineActor({ role: 'client', init: () => ({}), start }) }),
    checks: () => [requestsWithin(bound, { name: 'bound', ...options })],
  });
  return run(scenario, { seed: '1' }).verdicts.find(({ check }) => check === 'bound');
}

const REQUEST = fc.record({
  at: fc.nat(40),
  length: fc.nat(12),
  key: fc.constantFrom('a', 'b'),
  background: fc.constantFrom(false, false, false, true),
  outcome: fc.constantFrom('ok', 'ok', 'ok', 'fail'),
});

test.each([
  ['a window', inAnyWindow(2, 20), (length) => (length < 20 ? 2 : Infinity)],
  ['a bucket', burstAndRate(1, 2, 30), (length) => 1 + Math.floor(length / 15)],
])('the check of %s reports the earliest of the fullest intervals that a scan of all finds', async (_, bound, most) => {
  const agree = (requests) => {
    const counted = requests.filter(({ outcome, background }) => outcome === 'ok' && !background);
    const inside = (key, from, to) =>
      counted.filter((one) => one.key === key && one.at >= from && one.at + one.length <= to);
    const excesses = counted.flatMap(({ key, at: from }) =>
      counted
        .map(({ at, length }) => at + length)
        .filter((to) => to >= from)
        .map((to) => ({ to, excess: inside(key, from, to).length - most(to - from) })),
    );
    const [worst] = excesses.filter(({ excess }) => excess > 0).sort((a, b) => b.excess - a.excess || a.to - b.to);
    const { status, witness } = verdictOn(requests, bound);
    expect(status === 'violated').toBe(worst !== undefined);
    if (worst === undefined) return;
    const { key, from, to, letThrough, allowed } = witness.facts;
    expect({ to, excess: letThrough - allowed }).toEqual(worst);
    expect([letThrough, witness.operations.length, allowed]).toEqual([
      inside(key, from, to).length,
      letThrough,
      most(to - from),
    ]);
  };
  await fc.assert(fc.property(fc.array(REQUEST, { maxLength: 24, size: 'max' }), agree), { numRuns: 60 });
});

test('a selection without any successful request does not hold', () => {
  const requests = [{ at: 0, length: 1, key: 'a', outcome: 'ok' }];
  const holdsWith = (counts) => verdictOn(requests, inAnyWindow(1, 10), { counts });
  expect([holdsWith(() => true).status, holdsWith(() => false).status]).toEqual(['held', 'undecided']);
});

test.each([
  [500, 2, /^3 .* for a .*\(2 by g0, 1 by g1\).*; 1 .* 500 ?[uµ]s/],
  [12_340, 1, /^3 [^(]*; 1 .* 12\.3 ms/],
])('the message has the key, the count of each gateway and the length of %i µs', (length, gateways, pattern) => {
  const requests = [0, 1, 2].map((i) => ({ at: 100_000, length, key: 'a', outcome: 'ok', by: `g${i % gateways}` }));
  expect(verdictOn(requests, inAnyWindow(1, '1s')).message).toMatch(pattern);
});
