import { expect, test } from '@jest/globals';
import { SimulationError } from '../../sim/index.ts';
import { HANG, hangsOf, KnownHangs, withHangsLocated } from '../../sim/run/hangs/known-hangs.ts';

const WHOLE = 10_000;
const at = (...texts) => texts.map((text) => ({ text }));

function afterHang() {
  const hangs = new KnownHangs();
  hangs.add('first', at('a.ts:1', 'a.ts:2', 'a.ts:2'), WHOLE);
  return hangs;
}

test('the timeout is short only after a hang that has exceeded it', () => {
  expect(new KnownHangs().timeoutMs(WHOLE)).toBe(WHOLE);
  expect(afterHang().timeoutMs(WHOLE)).toBeLessThan(WHOLE / 10);
  expect(afterHang().timeoutMs(2 * WHOLE)).toBe(2 * WHOLE);
});

test('the short timeout is longer than the events that have returned', () => {
  expect(Object.assign(afterHang(), { longestMs: 700 }).timeoutMs(WHOLE)).toBeGreaterThan(700);
});

test('an event repeats a hang only if it stays in a known loop', () => {
  const hangs = afterHang();
  expect(hangs.repeats('second', at('a.ts:1', 'a.ts:1'))).toBe(true);
  for (const places of [at(), at('a.ts:1'), at('a.ts:9', 'a.ts:9')]) expect(hangs.repeats('first', places)).toBe(false);
});

test('all hangs of a loop report the same line', () => {
  expect(afterHang().add('second', at('a.ts:1', 'a.ts:1'), WHOLE).text).toBe('a.ts:2');
});

test('a hang without a line is recognised by its event, and gets enough time to be sampled', () => {
  const hangs = new KnownHangs();
  expect(hangs.add('first', [], WHOLE)).toBeUndefined();
  expect([hangs.repeats('first', []), hangs.repeats('second', []), hangs.timeoutMs(WHOLE)]).toEqual([
    true,
    false,
    1_000,
  ]);
});

test('at least half of the samples must be in the loop', () => {
  const repeats = (others) => afterHang().repeats('second', at('a.ts:1', 'a.ts:1', ...Array(others).fill('b.ts:1')));
  expect([repeats(2), repeats(3)]).toEqual([true, false]);
});

test('a longer timeout forgets the loops that have exceeded only a shorter one', () => {
  const repeatsAfter = (wholeMs) => {
    const hangs = afterHang();
    hangs.add('second', at('b.ts:1'), wholeMs);
    return hangs.repeats('third', at('a.ts:1', 'a.ts:1'));
  };
  expect([repeatsAfter(WHOLE), repeatsAfter(2 * WHOLE)]).toEqual([true, false]);
});

const hang = (text) => new SimulationError(HANG, text);

test.each([
  ['throws', true],
  ['is hidden by a caller', false],
])('a run whose premature interruption %s is repeated with longer timeouts', (_, throws) => {
  const hangs = afterHang();
  const timeouts = [];
  const result = hangs.untilConclusive(() => {
    const timeout = hangs.timeoutMs(WHOLE);
    timeouts.push(timeout);
    if (timeout > 1_000) return 'done';
    hangs.addPremature(timeout);
    if (throws) throw hang('premature');
    return 'wrong';
  });
  expect([result, timeouts]).toEqual(['done', [100, 400, 1_600]]);
});

test.each([
  ['a hang', hang('loop'), 100],
  ['another error', new SimulationError('handler', 'bug'), 400],
])('only a hang resets the short timeout: %s', (_, error, expected) => {
  const hangs = afterHang();
  hangs.addPremature(100);
  const run = () => {
    throw error;
  };
  expect(() => hangs.untilConclusive(run)).toThrow(error);
  expect(hangs.timeoutMs(WHOLE)).toBe(expected);
});

test.each([
  ['is repeated until its line is found', true, ['none', 'none', 'line'], 'line 3'],
  ['is repeated only a few times', true, Array(5).fill('none'), 'none 1'],
  ['keeps its error if it does not recur', true, ['none', 'pass'], 'none 1'],
  ['keeps its error if the repetition has another', true, ['none', 'bug'], 'none 1'],
  ['is not repeated if its line is known', true, ['line'], 'line 1'],
  ['is not repeated if the run cannot be', false, ['none'], 'none 1'],
])('a hang %s', (_, isRepeatable, outcomes, message) => {
  const scenario = { duration: () => 1 };
  let runs = 0;
  const run = () => {
    const outcome = outcomes[runs++];
    if (outcome === 'pass') return;
    if (outcome === 'bug') throw new Error('bug');
    hangsOf({ ...scenario }).add('event', outcome === 'line' ? at('a.ts:1') : [], WHOLE);
    throw hang(`${outcome} ${runs}`);
  };
  expect(() => withHangsLocated(scenario, isRepeatable, run)).toThrow(message);
  expect(runs).toBe(outcomes.length);
});

test('only a run that cannot be repeated gets the whole timeout after a hang', () => {
  const scenario = { duration: () => 1 };
  const hangs = hangsOf(scenario);
  hangs.add('first', at('a.ts:1'), WHOLE);
  const timeoutOf = (isRepeatable) => withHangsLocated(scenario, isRepeatable, () => hangs.timeoutMs(WHOLE));
  expect([false, true].map(timeoutOf)).toEqual([WHOLE, 100]);
});
