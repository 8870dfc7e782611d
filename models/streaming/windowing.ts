/** Assigns events to windows by their event time. */
import { ConfigError, parsePeriod, type Duration, type Micros } from '../../sim/index.ts';

/** A half-open time range: an event at `end` belongs to the next window. */
export interface TimeWindow {
  readonly start: Micros;
  readonly end: Micros;
}

/** A window definition, as returned by `tumblingWindows`, `slidingWindows` or `sessionWindows`. */
export interface Windowing {
  readonly size: Micros;
  /** The time between the starts of consecutive windows. */
  readonly every: Micros;
  /** Whether each event opens its own window and overlapping windows merge, as in sessions. */
  readonly merges: boolean;
}

/**
 * Defines tumbling windows, which are adjacent and do not overlap, so each event is in exactly one. `size` must be
 * positive.
 */
export function tumblingWindows(size: Duration): Windowing {
  const period = parsePeriod(size, 'tumblingWindows.size');
  return { size: period, every: period, merges: false };
}

/**
 * Defines sliding windows of length `size` that start at intervals of `every`, so each event is in `size / every` of
 * them. `every` must not exceed `size`.
 */
export function slidingWindows(size: Duration, every: Duration): Windowing {
  const length = parsePeriod(size, 'slidingWindows.size');
  const step = parsePeriod(every, 'slidingWindows.every');
  if (step > length)
    throw new ConfigError(
      'slidingWindows.every',
      every,
      'at most the size, or events between two windows would be in neither',
    );
  return { size: length, every: step, merges: false };
}

/**
 * Defines session windows, which group a key's events until there is a pause of `gap`. A session ends `gap` after its
 * last event. `gap` must be positive.
 */
export function sessionWindows(gap: Duration): Windowing {
  const size = parsePeriod(gap, 'sessionWindows.gap');
  return { size, every: size, merges: true };
}

/**
 * Returns the windows that contain an event at `time`, earliest first. For sessions, it returns the window of this
 * event alone.
 */
export function windowsAt({ size, every, merges }: Windowing, time: Micros): TimeWindow[] {
  if (merges) return [{ start: time, end: time + size }];
  const windows: TimeWindow[] = [];
  for (let start = Math.floor(time / every) * every; start > time - size; start -= every)
    windows.unshift({ start, end: start + size });
  return windows;
}
