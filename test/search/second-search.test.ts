/** The second search for the failure of a storm. Its storms are real, and a stub decides which of them fail. */
import { expect, test } from '@jest/globals';
import { crash, loss, ms, profileNamed, s, SearchSpace } from '../../sim/index.ts';
import { searchAgain, SMALL } from '../../sim/search/shrinking/second-search.ts';
import { always, down, property, runsWhere, trialOf, violating } from './stub-runs.ts';
import { pair } from './toy-designs.ts';

const params = { nodes: 3 };
const short = { ...pair, duration: () => s(4) };
const failing = violating(short);
const LOSS = { kind: 'loss', probability: 0.5, delay: 0 };

function planOf(fields) {
  const space = new SearchSpace(failing, { seed: '1', profile: profileNamed('mixed'), strategy: 'storm', params });
  const plans = Array.from({ length: 30 }, (_, k) => space.stormAt(k));
  const plan = plans.find(({ mix }) => mix.parts.includes('churn'));
  const quiet = { network: [], background: [], skew: 'none', quorums: undefined, holdsFaults: false };
  const churn = { parts: ['churn'], from: plan.setting.limits.begin, most: 100, length: ms(20), gap: ms(40) };
  return { ...plan, mix: { ...plan.mix, ...quiet, ...churn, ...fields } };
}

const crashes = (count) => Array.from({ length: count }, (_, i) => down(1, s(1) + i * ms(100), ms(50)));
const stormOf = (faults) => trialOf(faults, { params });
const idsOf = ({ faults }) => faults.map(({ id }) => id);

function search(drawn, fails, { mix, details, scenario = failing, ...options } = {}) {
  const runs = runsWhere(fails, 'eventually', { scenario, details });
  const seen = [];
  const all = { property, budget: 30, keepsSeed: false, progress: (trial) => seen.push(trial), ...options };
  const best = searchAgain(runs, planOf(mix), drawn, all);
  // Shrinking keeps the seed, so the first trial with another one is a whole storm.
  const firsts = new Map(runs.tried.toReversed().map((trial) => [trial.seed, trial]));
  firsts.delete(drawn.seed);
  return { best, seen, tried: runs.tried, storms: [...firsts.values()] };
}

const twelve = stormOf(crashes(12));
/** The storm's own seed needs all of its faults. */
const stalled =
  (drawn, otherwise = () => false) =>
  (trial) =>
    trial.seed === drawn.seed ? trial.faults.length === drawn.faults.length : otherwise(trial);

test.each([
  ['its last fault', [11], 30, 1],
  ['a recent fault', [9], 30, 1],
  ['its first faults', [0, 1, 2], 30, 3],
  ['faults that only plain removal finds', [0, 11], 600, 2],
])('no storm is generated if the failure needs only %s', (_, needed, budget, count) => {
  const fails = (trial) => needed.every((i) => idsOf(trial).includes(twelve.faults[i].id));
  const { best, seen, storms } = search(twelve, fails, { budget });
  expect([best.faults.length, storms, seen]).toEqual([count, [], [twelve, best]]);
});

test.each([
  [SMALL, false],
  [SMALL + 1, true],
])('a storm of %i necessary faults is searched again: %s', (count, isSearched) => {
  const drawn = stormOf(crashes(count));
  const { best, storms } = search(drawn, stalled(drawn), { budget: 12 });
  expect([best, storms.length > 0]).toEqual([drawn, isSearched]);
});

test('a stalled storm is replaced by a small one with another seed, which ends the search', () => {
  const { best, seen, tried } = search(
    twelve,
    stalled(twelve, ({ faults }) => faults.length > 0),
  );
  expect([best.seed, best.faults.length <= SMALL, seen.at(-1)]).toEqual([tried.at(-1).seed, true, best]);
  expect(best.seed).not.toBe(twelve.seed);
});

test('a larger failure does not replace it, and other storms have at most twice its faults', () => {
  const fails = stalled(twelve, ({ faults }) => faults.length >= 12);
  const { best, seen, storms } = search(twelve, fails, { budget: 60 });
  expect([best, new Set(seen).size]).toEqual([twelve, 1]);
  expect(Math.max(...storms.map(({ faults }) => faults.length))).toBe(24);
});

test('other storms start at various times, but not after the last fault, and within the budget', () => {
  const { storms } = search(twelve, stalled(twelve));
  const starts = storms.map(({ faults }) => faults[0].at);
  expect([Math.min(...starts) < s(1), Math.max(...starts) > s(1.8), Math.max(...starts) < s(2.4)]).not.toContain(false);
  expect(storms.length).toBeLessThan(30);
});

test('the seed is kept on request, and a stop ends the search', () => {
  const { tried } = search(twelve, (trial) => trial === twelve, { keepsSeed: true, budget: 12 });
  expect(new Set(tried.map(({ seed }) => seed))).toEqual(new Set([twelve.seed]));
  expect(search(twelve, always, { stop: always }).tried).toEqual([twelve]);
});

test('a storm that passes in its pilot run takes no plain run', () => {
  expect(search(twelve, stalled(twelve, always), { scenario: short, budget: 12 }).storms).toEqual([]);
});

test('other storms have a permanent fault only if the failure has one', () => {
  const permanent = stormOf([{ ...crash({ node: 'n3', at: s(1) }), stays: true }, ...crashes(11)]);
  const hasPermanent = (drawn) =>
    search(drawn, stalled(drawn), { budget: 20 }).storms.some(({ faults }) => faults.some(({ stays }) => stays));
  expect([permanent, twelve].map(hasPermanent)).toEqual([true, false]);
});

test.each([
  [
    ['network', 'churn'],
    [false, true],
  ],
  [['network'], [true]],
])('other storms with the parts %j may lack the bad network only if they have another part', (parts, expected) => {
  const { storms } = search(twelve, stalled(twelve), { mix: { parts, network: [LOSS] } });
  const isLossy = ({ faults }) => faults.some(({ kind, probability }) => kind === 'loss' && probability === 0.5);
  expect(new Set(storms.map(isLossy))).toEqual(new Set(expected));
});

test.each([
  [25, s(3), false],
  [26, s(3), true],
  [25, s(4), false],
  [50, s(2), false],
  [52, s(2), true],
])('a bad network that affects %i messages, with a violation at %i µs, counts as large: %s', (effects, at, isLarge) => {
  const drawn = stormOf([loss({ id: 'L', from: '*', to: '*', probability: 0.5, at: s(1), for: s(2) })]);
  const details = () => ({ witness: { at }, faults: [{ id: 'L', nodes: [], effects }] });
  expect(search(drawn, stalled(drawn), { details, budget: 6 }).storms.length > 0).toBe(isLarge);
});

test('the faults of another storm that come after its violation are removed', () => {
  const details = ({ seed, faults }) => ({ witness: { at: seed === twelve.seed ? s(4) : (faults[1]?.at ?? 0) } });
  const fails = stalled(twelve, ({ faults }) => faults.length === 2 || faults.length === 24);
  expect(search(twelve, fails, { details }).best.faults).toHaveLength(2);
});
