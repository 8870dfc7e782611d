import { describe, expect, test } from '@jest/globals';
import {
  burnRateAlert,
  nextAlertState,
  failedShare,
  recordProbe,
  type AlertRule,
  type AlertState,
  type ProbeMark,
} from '../../../models/index.ts';

const MINUTE = 60_000_000;
const SECOND = 1_000_000;

/** Returns the state of an alert after each sample. */
function told(samples: readonly boolean[], every: number, rule: Pick<AlertRule, 'for' | 'keepFiringFor'>): string[] {
  let state: AlertState = { firing: false };
  return samples.map((isTrue, i) => {
    state = nextAlertState(state, isTrue, i * every, rule);
    return state.firing ? 'firing' : state.since === undefined ? '-' : 'pending';
  });
}

describe('[J1a] an alert', () => {
  test('is pending for its for duration, and then fires', () => {
    const down = Array.from({ length: 7 }, () => true);
    expect(told(down, MINUTE, { for: 5 * MINUTE, keepFiringFor: 0 }).slice(4)).toEqual(['pending', 'firing', 'firing']);
    const low = [75, 85, 95, 105, 105, 95, 85].map((x) => x < 100);
    expect(told(low, 5 * MINUTE, { for: MINUTE, keepFiringFor: 0 })).toEqual(
      ['pending', 'firing', 'firing', '-', '-', 'pending', 'firing'], // prettier-ignore
    );
  });

  test('keeps firing for a while after its condition ends', () => {
    const high = [75, 85, 70, 70, 10, 10, 10].map((x) => x > 50);
    expect(told(high, MINUTE, { for: MINUTE, keepFiringFor: MINUTE })).toEqual(
      ['pending', 'firing', 'firing', 'firing', 'firing', '-', '-'], // prettier-ignore
    );
  });
});

/**
 * Returns the seconds from the first failure to the alert, and from the last failure to its resolution. There is one
 * request per second, and no failure in the first hours.
 */
function noticed(errors: number, rule: AlertRule, lasts: number): { readonly after: number; readonly over: number } {
  let marks: readonly ProbeMark[] = [];
  let state: AlertState = { firing: false };
  let after = Infinity;
  let over = Infinity;
  const start = 6.5 * 3_600;
  const end = start + lasts;
  for (let second = 0; second < end + 3_700 && over === Infinity; second++) {
    const isBad = second >= start && second < end;
    // Spread the failures evenly at the error rate.
    const isFailed = isBad && Math.floor((second + 1) * errors) > Math.floor(second * errors);
    const at = second * SECOND;
    marks = recordProbe(marks, at, isFailed, rule.window);
    const isTrue = rule.isTrue((window) => failedShare(marks, at, window));
    const before = state.firing;
    state = nextAlertState(state, isTrue, at, rule);
    if (state.firing && !before) after = Math.min(after, second - start);
    if (before && !state.firing && second >= end) over = second - end;
  }
  return { after, over };
}

const page = burnRateAlert({ name: 'budget', objective: 0.999, threshold: 14.4, long: '1h', short: '5m' });

describe('[J1c] a burn-rate alert', () => {
  test.each([
    [1, 51.8],
    [0.1, 8.64 * 60],
    [0.02, 43.2 * 60],
  ])('fires at the published time for an error rate of %d @slow', (errors, expected) => {
    // Allow one evaluation or one failure of difference.
    expect(Math.abs(noticed(errors, page, 3_000).after - expected)).toBeLessThanOrEqual(1 + 1 / errors);
  });

  test('does not fire while the budget lasts for days @slow', () => {
    expect(noticed(0.01, page, 7_200).after).toBe(Infinity);
  });

  test('with a six-hour window, detects a 1% error rate after 3.6 hours', () => {
    const slow = burnRateAlert({ name: 'budget', objective: 0.999, threshold: 6, long: '6h', short: '30m' });
    // There are 100 requests per minute, and one of them fails from the seventh hour on.
    const marks = Array.from({ length: 720 }, (_, i) => ({
      at: i * MINUTE,
      asked: i * 100,
      failed: Math.max(0, i - 420),
    }));
    const first = marks.findIndex(({ at }, i) =>
      slow.isTrue((window) => failedShare(marks.slice(0, i + 1), at, window)),
    );
    expect(Math.abs(first - 420 - 3.6 * 60)).toBeLessThanOrEqual(1);
  });

  test('without a short window, keeps firing for nearly an hour @slow', () => {
    const alone = burnRateAlert({ name: 'budget', objective: 0.999, threshold: 36, long: '1h', short: '1h' });
    const { after, over } = noticed(1, alone, 600);
    expect(Math.abs(after - 2.16 * 60)).toBeLessThanOrEqual(1);
    expect(over / 60).toBeCloseTo(57.8, 1);
  });

  test('clears quickly because of the short window @slow', () => {
    expect(Math.abs(noticed(1, page, 600).over - 4.93 * 60)).toBeLessThanOrEqual(2);
  });
});
