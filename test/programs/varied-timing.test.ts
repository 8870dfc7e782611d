import { expect, test } from '@jest/globals';
import { verdictHeader } from '../../reports/html/verdict-header.ts';
import { pause } from '../../sim/index.ts';
import { simulate } from './simulate.ts';

const FOLDER = 'test/programs/timing';
const program = (...args) => ({ main: 'app.cjs', args });

async function count(update, options) {
  const programs = { store: program('store'), one: program(update, '0'), two: program(update, '20') };
  const { states, ...result } = await simulate(FOLDER, programs, { duration: '4s', ...options });
  return { total: states.store.facts.total, slowest: states.one.facts.slowest, ...result };
}

test('the first schedule of a search has no fault, and shows a race that the usual timing hides', async () => {
  const generated = { strategy: 'alternate', profile: 'mixed', index: 0 };
  expect((await count('racy')).total).toBe(20);
  const varied = await count('racy', { generated });
  expect(varied.total).toBeLessThan(20);
  expect((await count('racy', { seed: '1/tn0', faults: [] })).digest).toBe(varied.digest);
});

test('late reads lose nothing and stay within their bound, and the result says that they were late', async () => {
  const usual = await count('atomic');
  const { total, slowest, diagnostics, hasVariedTiming } = await count('atomic', { seed: '1/tn0' });
  expect(total).toBe(20);
  expect(slowest).toBeGreaterThan(2 * usual.slowest);
  expect(slowest).toBeLessThan(2 * 64 + usual.slowest);
  expect(diagnostics).toEqual(usual.diagnostics);
  expect([hasVariedTiming, usual.hasVariedTiming]).toEqual([true, undefined]);
});

test.each([
  ['1/tn0', true],
  ['1', false],
])('the header of the report for seed %s says that the timing is varied: %s', async (seed, isVaried) => {
  const result = await simulate(FOLDER, 'setups.ts#load', { seed });
  expect(verdictHeader(result, {}).text.includes('varied timing')).toBe(isVaried);
});

// The set of checks that are evaluated depends on the faults, which a pilot run does not know when it starts.
test.each([
  ['load', true],
  ['loadWithGoodput', false],
])('%s has the same timing with and without faults, and in a pilot run (varied: %s)', async (setup, isVaried) => {
  for (const faults of [[], [pause({ node: 'store', at: '1s', for: '200ms' })]]) {
    const options = { seed: '1/tr0', recovery: '1s', faults, watch: true };
    const { operations, pilot, trail } = await simulate(FOLDER, `setups.ts#${setup}`, options);
    expect(new Set(operations.map(({ invokedAt }) => invokedAt)).size < operations.length).toBe(isVaried);
    expect(pilot.trail).toEqual(trail);
  }
});

test.each([{ noise: 'nominal' }, { seed: '1/team0' }])('the timing is the usual one with %j', async (options) => {
  const { total, slowest } = await count('racy', { seed: '1/tn0', ...options });
  expect(total).toBe(20);
  expect(slowest).toBeLessThan(10);
});

test.each([
  ['load', true],
  ['loadWithSlo', false],
])('%s keeps its rate, and comes in bursts: %s', async (setup, hasBursts) => {
  const { operations } = await simulate(FOLDER, `setups.ts#${setup}`, { seed: '1/tn0' });
  const starts = new Set(operations.map(({ invokedAt }) => invokedAt));
  expect(starts.size < operations.length).toBe(hasBursts);
  expect(operations.length).toBeGreaterThan(18);
  expect(operations.length).toBeLessThan(42);
  expect(operations.every(({ outcome }) => outcome === 'ok')).toBe(true);
});

test('a burst moves no request by more than half a second, so it leaves no long pause', async () => {
  const startsWith = async (options) => {
    const { operations } = await simulate(FOLDER, 'setups.ts#rareLoad', { seed: '1/tn0', duration: '20s', ...options });
    return operations.map(({ invokedAt }) => invokedAt);
  };
  const varied = await startsWith({});
  const advances = (await startsWith({ noise: 'nominal' })).map((at, i) => at - varied[i]);
  expect(Math.max(...advances)).toBeGreaterThan(0);
  expect(Math.max(...advances)).toBeLessThanOrEqual(500_001);
});
