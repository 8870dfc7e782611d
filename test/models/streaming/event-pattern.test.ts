import { expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { eventPattern, matchPattern, emptyPatternState, addToPattern } from '../../../models/index.ts';

const event = (id, time, value, key = 'ann') => ({ id: `${id}`, key, time, value });
const idsOf = (matches) =>
  matches.map(({ key, events }) => `${key}: ${events.map(({ id }) => id).join(' ')}`).toSorted();

/** A batch reference that starts at each event matching the first step and searches for the following ones. */
function found({ steps, within }, events) {
  const sorted = events.toSorted((a, b) => a.time - b.time || (a.id < b.id ? -1 : 1));
  return sorted.flatMap((first, i) => {
    const match = [];
    for (const next of sorted.slice(i)) {
      if (next.key !== first.key || match.length === steps.length) continue;
      if (next.time - first.time <= within && steps[match.length](next, match)) match.push(next);
      else if (next === first) return [];
    }
    return match.length === steps.length ? [{ key: first.key, events: match }] : [];
  });
}

const smallThenLarge = eventPattern({ steps: [({ value }) => value <= 2, ({ value }) => value >= 7], within: 10 });
const rising = eventPattern({
  steps: [() => true, ({ value }, [first]) => value > first.value, ({ value }, [, second]) => value > second.value],
  within: 20,
});

test('the matches equal the batch reference over all on-time events, in any arrival order', async () => {
  const steps = fc.array(
    fc.oneof(
      { weight: 4, arbitrary: fc.record({ key: fc.constantFrom('a', 'b'), time: fc.nat(60), value: fc.nat(9) }) },
      { weight: 1, arbitrary: fc.record({ watermark: fc.nat(60) }) },
    ),
    { maxLength: 50 },
  );
  await fc.assert(
    fc.property(fc.constantFrom(smallThenLarge, rising), steps, (pattern, given) => {
      const state = emptyPatternState();
      const inTime = [];
      const matches = [];
      given.forEach((step, id) => {
        if ('watermark' in step) return void matches.push(...matchPattern(pattern, state, step.watermark));
        const came = event(id, step.time, step.value, step.key);
        if (addToPattern(state, came)) inTime.push(came);
      });
      matches.push(...matchPattern(pattern, state, 1_000));
      expect(idsOf(matches)).toEqual(idsOf(found(pattern, inTime)));
      expect([state.waiting.size, state.begun.size]).toEqual([0, 0]);
    }),
  );
});

test('a small payment and then a large one are found although the large one arrives first', () => {
  const state = emptyPatternState();
  addToPattern(state, event('large', 12, 9));
  addToPattern(state, event('other', 8, 5));
  addToPattern(state, event('small', 5, 1));
  expect(matchPattern(smallThenLarge, state, 12)).toEqual([]);
  expect(idsOf(matchPattern(smallThenLarge, state, 13))).toEqual(['ann: small large']);
});

test('a match must complete within the time limit', () => {
  const matches = [15, 16].map((time) => {
    const state = emptyPatternState();
    for (const one of [event('small', 5, 1), event('large', time, 9)]) addToPattern(state, one);
    return matchPattern(smallThenLarge, state, 100).length;
  });
  expect(matches).toEqual([1, 0]);
});

test('an event that is older than the watermark is dropped', () => {
  const state = emptyPatternState();
  matchPattern(smallThenLarge, state, 10);
  expect([addToPattern(state, event(1, 9, 1)), addToPattern(state, event(2, 10, 1))]).toEqual([false, true]);
});

test('a pattern without steps is rejected', () => {
  expect(() => eventPattern({ steps: [], within: '1s' })).toThrow(/eventPattern\.steps.*at least one step/s);
});
