import { expect, test } from '@jest/globals';
import { KnownHangs } from '../../sim/run/hangs/known-hangs.ts';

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
