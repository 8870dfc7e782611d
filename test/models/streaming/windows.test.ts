import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import {
  advanceWatermark,
  emptyWindows,
  sessionWindows,
  slidingWindows,
  addToWindows,
  tumblingWindows,
  windowResults,
  windowsAt,
} from '../../../models/index.ts';

const event = (id, time, value = 1, key = 'ann') => ({ id: `${id}`, key, time, value });

/** A consumer of results that adds each one and subtracts the one that it retracts. */
function reader() {
  const rows = new Map();
  const read = (answers) => {
    for (const { key, start, end, value, before } of answers) {
      const name = `${key} ${start}–${end}`;
      expect(rows.get(name)).toBe(before);
      if (value === undefined) rows.delete(name);
      else rows.set(name, value);
    }
  };
  return { rows, read };
}

const named = (results) => new Map(results.map(({ key, start, end, value }) => [`${key} ${start}–${end}`, value]));
const inOrder = (rows) => [...rows].toSorted(([a], [b]) => (a < b ? -1 : 1));

const windowings = fc.oneof(
  fc.integer({ min: 1, max: 20 }).map((size) => tumblingWindows(size)),
  fc
    .tuple(fc.integer({ min: 1, max: 20 }), fc.integer({ min: 1, max: 20 }))
    .map(([a, b]) => slidingWindows(Math.max(a, b), Math.min(a, b))),
  fc.integer({ min: 1, max: 12 }).map((gap) => sessionWindows(gap)),
);
const rules = fc.record({
  windowing: windowings,
  aggregate: fc.constantFrom('count', 'sum', 'min', 'max'),
  lateness: fc.nat(15),
});
const steps = fc.array(
  fc.oneof(
    { weight: 4, arbitrary: fc.record({ key: fc.constantFrom('a', 'b'), time: fc.nat(60), value: fc.nat(9) }) },
    { weight: 1, arbitrary: fc.record({ watermark: fc.nat(70) }) },
  ),
  { maxLength: 60 },
);

test('each window’s final result aggregates all events that were not too late, in any arrival order', async () => {
  await fc.assert(
    fc.property(rules, steps, (rule, given) => {
      const state = emptyWindows();
      const { rows, read } = reader();
      const events = [];
      const missed = new Set();
      given.forEach((step, id) => {
        if ('watermark' in step) return void read(advanceWatermark(rule, state, step.watermark));
        const came = event(id, step.time, step.value, step.key);
        events.push(came);
        const taken = addToWindows(rule, state, came);
        read(taken.answers);
        for (const { start } of taken.missed) missed.add(`${id} ${start}`);
      });
      read(advanceWatermark(rule, state, 1_000));
      const expected = windowResults(rule, events, ({ id }, { start }) => !missed.has(`${id} ${start}`));
      expect(inOrder(rows)).toEqual(inOrder(named(expected)));
      expect(state.open.size).toBe(0);
    }),
  );
});

test('a window only drops an event once the watermark has passed it by the allowed lateness', async () => {
  await fc.assert(
    fc.property(rules, fc.nat(60), fc.nat(60), (rule, watermark, time) => {
      const state = emptyWindows();
      advanceWatermark(rule, state, watermark);
      const { missed } = addToWindows(rule, state, event(1, time));
      if (time + rule.lateness >= watermark) expect(missed).toEqual([]);
      for (const { end } of missed)
        if (!rule.windowing.merges) expect(end + rule.lateness).toBeLessThanOrEqual(watermark);
    }),
  );
});

describe('an event belongs', () => {
  test('to one tumbling window, whose end is exclusive', () => {
    expect(windowsAt(tumblingWindows(10), 9)).toEqual([{ start: 0, end: 10 }]);
    expect(windowsAt(tumblingWindows(10), 10)).toEqual([{ start: 10, end: 20 }]);
  });

  test('to every sliding window that starts within one window size', () => {
    expect(windowsAt(slidingWindows(10, 5), 12)).toEqual([
      { start: 5, end: 15 },
      { start: 10, end: 20 },
    ]);
  });
});

test('an event between two sessions merges them and retracts their results', () => {
  const rule = { windowing: sessionWindows(10), aggregate: 'count', lateness: 100 } as const;
  const state = emptyWindows();
  for (const time of [0, 15]) addToWindows(rule, state, event(time, time));
  expect(advanceWatermark(rule, state, 30)).toHaveLength(2);
  expect(addToWindows(rule, state, event(8, 8)).answers).toEqual([
    { key: 'ann', start: 0, end: 10, before: 1 },
    { key: 'ann', start: 15, end: 25, before: 1 },
    { key: 'ann', start: 0, end: 25, value: 3 },
  ]);
});

test('window definitions with gaps are rejected', () => {
  expect(() => slidingWindows('1s', '2s')).toThrow(/slidingWindows\.every.*at most the size/s);
  expect(() => tumblingWindows(0)).toThrow(/tumblingWindows\.size/);
});

test('a late event of a discarded session does not open a second one', () => {
  const rule = { windowing: sessionWindows(10), aggregate: 'count', lateness: 0 } as const;
  const state = emptyWindows();
  addToWindows(rule, state, event(0, 0));
  advanceWatermark(rule, state, 10);
  expect(addToWindows(rule, state, event(5, 5))).toEqual({ answers: [], missed: [{ start: 5, end: 15 }] });
});
