/**
 * Event-time window aggregation over out-of-order events, separately for each key.
 *
 * A watermark states that no older events are expected. A window fires when the watermark reaches its end, and is kept
 * for a further `lateness`. A late event in that time fires the window again with a retraction of the previous result
 * (accumulating and retracting panes in the Dataflow model, Akidau et al. 2015). Later events are dropped. The final
 * result of a window therefore aggregates all events that were not dropped, in any arrival order.
 *
 * A session event is dropped if it is more than `lateness` behind the watermark, even if its session is still open,
 * because it might belong to a session that was already discarded. Advancing the watermark takes time proportional to
 * the number of open windows.
 */
import type { Micros } from '../../sim/index.ts';
import type { TimedEvent } from './timed-event.ts';
import { windowsAt, type TimeWindow, type Windowing } from './windowing.ts';

/** The function that combines the events of a window. */
export type Aggregate = 'count' | 'sum' | 'min' | 'max';

/** The windows, aggregate function and allowed lateness of an aggregation. */
export interface WindowRule {
  readonly windowing: Windowing;
  readonly aggregate: Aggregate;
  /** The allowed lateness: how long a window is kept after it first fires. */
  readonly lateness: Micros;
}

/** A result or retraction that a window emits. */
export interface WindowOutput extends TimeWindow {
  readonly key: string;
  /** The aggregate. It is absent in a pure retraction, when a session has merged into a longer one. */
  readonly value?: number;
  /** The previous result, which this one retracts. It is absent when the window first fires. */
  readonly before?: number;
}

interface OpenWindow extends TimeWindow {
  value: number;
  answered: number | undefined;
}

/** The state of an aggregation: its watermark and the open windows of each key. */
export interface KeyedWindows {
  watermark: Micros;
  open: Map<string, OpenWindow[]>;
}

/**
 * The effect of one event: updates to results that were already emitted, and the windows for which the event was too
 * late.
 */
export interface WindowUpdate {
  readonly answers: readonly WindowOutput[];
  readonly missed: readonly TimeWindow[];
}

/** Returns the initial state of a window aggregation. */
export const emptyWindows = (): KeyedWindows => ({ watermark: 0, open: new Map() });

const MERGES: Readonly<Record<Aggregate, (a: number, b: number) => number>> = {
  count: (a, b) => a + b,
  sum: (a, b) => a + b,
  min: Math.min,
  max: Math.max,
};

/**
 * Adds an event to its windows. Returns the updates to windows that have already fired, and the windows that it
 * missed.
 */
export function addToWindows(rule: WindowRule, state: KeyedWindows, event: TimedEvent): WindowUpdate {
  const { windowing, aggregate, lateness } = rule;
  const oldest = state.watermark - lateness;
  const answers: WindowOutput[] = [];
  const missed: TimeWindow[] = [];
  for (const { start, end } of windowsAt(windowing, event.time)) {
    if (windowing.merges ? event.time < oldest : end <= oldest) {
      missed.push({ start, end });
      continue;
    }
    const part = { start, end, value: aggregate === 'count' ? 1 : event.value, answered: undefined };
    const window = join(rule, state, event.key, part, answers);
    if (window.end <= state.watermark) answers.push(answer(event.key, window));
  }
  return { answers, missed };
}

/**
 * Advances the watermark, returns the results of the windows that fire, and discards windows that can no longer change.
 * A lower watermark is ignored.
 */
export function advanceWatermark(
  { windowing, lateness }: WindowRule,
  state: KeyedWindows,
  watermark: Micros,
): WindowOutput[] {
  if (watermark <= state.watermark) return [];
  const before = state.watermark;
  state.watermark = watermark;
  if (![0, lateness].some((delay) => mayEndBetween(windowing, before - delay, watermark - delay))) return [];
  const answers: WindowOutput[] = [];
  for (const [key, windows] of state.open) {
    for (const window of windows)
      if (window.answered === undefined && window.end <= watermark) answers.push(answer(key, window));
    const left = windows.filter(({ end }) => end + lateness > watermark);
    if (left.length === 0) state.open.delete(key);
    else if (left.length < windows.length) state.open.set(key, left);
  }
  return answers;
}

/** Returns false if no window of any key ends after `from` and by `to`. A session can end at any time. */
const mayEndBetween = ({ size, every, merges }: Windowing, from: Micros, to: Micros): boolean =>
  merges || Math.floor((from - size) / every) !== Math.floor((to - size) / every);

function answer(key: string, window: OpenWindow): WindowOutput {
  const { start, end, value, answered } = window;
  window.answered = value;
  return { key, start, end, value, ...(answered === undefined ? {} : { before: answered }) };
}

/**
 * Merges a partial aggregate into its window. Adds retractions to `answers` for the sessions that it extends or joins.
 */
function join(
  { windowing, aggregate }: WindowRule,
  state: KeyedWindows,
  key: string,
  part: OpenWindow,
  answers: WindowOutput[],
): OpenWindow {
  const windows = state.open.get(key) ?? [];
  const belongs = ({ start, end }: OpenWindow): boolean =>
    windowing.merges ? start < part.end && part.start < end : start === part.start;
  const joined = windows.filter(belongs);
  const whole = { ...part };
  for (const { start, end, value } of joined) {
    whole.start = Math.min(whole.start, start);
    whole.end = Math.max(whole.end, end);
    whole.value = MERGES[aggregate](whole.value, value);
  }
  for (const { start, end, answered } of joined) {
    if (answered === undefined) continue;
    if (start === whole.start && end === whole.end) whole.answered = answered;
    else answers.push({ key, start, end, before: answered });
  }
  state.open.set(key, [...windows.filter((window) => !belongs(window)), whole]);
  return whole;
}
