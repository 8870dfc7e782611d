/**
 * Complex event processing (CEP): finds a sequence of events with the same key, such as a small payment followed by a
 * large one within a minute.
 *
 * Events arrive out of order, so they are buffered until the watermark passes them. They are then matched in event-time
 * order, with ties broken by id. Other events may occur between the matching ones. Each step takes the first event that
 * satisfies it ("skip till next match", Agrawal et al. 2008), and every event that satisfies the first step starts its
 * own match. An event older than the watermark is dropped.
 *
 * The cost of an event is proportional to the number of unexpired partial matches for its key.
 */
import { checkOptions, ConfigError, parsePeriod } from '../../sim/index.ts';
import type { Duration, Micros, OptionFields } from '../../sim/index.ts';
import { appendTo } from '../../sim/base/collections.ts';
import type { TimedEvent } from './timed-event.ts';

/** Returns whether an event satisfies a step, given the events that matched the earlier steps. */
export type PatternStep = (event: TimedEvent, before: readonly TimedEvent[]) => boolean;

export interface EventPatternOptions {
  /** The conditions that the events must satisfy, in order. At least one. */
  readonly steps: readonly PatternStep[];
  /** The maximum time from the first event of a match to the last. Must be positive. */
  readonly within: Duration;
}

const OPTIONS: OptionFields<EventPatternOptions> = {
  steps: 'a list of functions that test whether an event matches',
  within: 'a duration above 0',
};

/** A validated pattern, as returned by `eventPattern`. */
export interface EventPattern {
  readonly steps: readonly PatternStep[];
  readonly within: Micros;
}

/** A complete match of a pattern. */
export interface PatternMatch {
  readonly key: string;
  /** The matching event for each step. */
  readonly events: readonly TimedEvent[];
}

export interface PatternState {
  watermark: Micros;
  /** The buffered events of each key that the watermark has not passed yet. */
  waiting: Map<string, TimedEvent[]>;
  /** The partial matches of each key. */
  begun: Map<string, TimedEvent[][]>;
}

/**
 * Creates a pattern for complex event processing (CEP): a sequence of events with the same key within a time limit.
 *
 * @throws ConfigError if an option is invalid.
 */
export function eventPattern(options: EventPatternOptions): EventPattern {
  checkOptions(options, OPTIONS, 'eventPattern');
  const { steps, within } = options;
  if (steps.length === 0) throw new ConfigError('eventPattern.steps', steps, 'at least one step');
  return { steps, within: parsePeriod(within, 'eventPattern.within') };
}

export const emptyPatternState = (): PatternState => ({ watermark: 0, waiting: new Map(), begun: new Map() });

/** Buffers an event for pattern matching. Returns false if the event is older than the watermark and was dropped. */
export function addToPattern(state: PatternState, event: TimedEvent): boolean {
  if (event.time < state.watermark) return false;
  appendTo(state.waiting, event.key, event);
  return true;
}

/**
 * Advances the watermark and returns the newly completed matches, grouped by key and ordered by their last event. A
 * lower watermark is ignored.
 */
export function matchPattern(pattern: EventPattern, state: PatternState, watermark: Micros): PatternMatch[] {
  if (watermark <= state.watermark) return [];
  state.watermark = watermark;
  const matches: PatternMatch[] = [];
  for (const [key, events] of state.waiting) {
    const due = events.filter(({ time }) => time < watermark).toSorted(asHappened);
    const later = events.filter(({ time }) => time >= watermark);
    if (later.length === 0) state.waiting.delete(key);
    else state.waiting.set(key, later);
    for (const event of due) matches.push(...follow(pattern, state, event));
  }
  for (const [key, begun] of state.begun) keep(state, key, begun, watermark - pattern.within);
  return matches;
}

const asHappened = (a: TimedEvent, b: TimedEvent): number => a.time - b.time || (a.id < b.id ? -1 : 1);

function follow({ steps, within }: EventPattern, state: PatternState, event: TimedEvent): PatternMatch[] {
  const { key, time } = event;
  const matches: PatternMatch[] = [];
  const begun: TimedEvent[][] = [];
  for (const before of [...(state.begun.get(key) ?? []), []]) {
    const isInTime = before[0] === undefined || time - before[0].time <= within;
    const fits = isInTime && (steps[before.length] as PatternStep)(event, before);
    const events = fits ? [...before, event] : before;
    if (events.length === steps.length) matches.push({ key, events });
    else if (events.length > 0) begun.push(events);
  }
  keep(state, key, begun, time - within);
  return matches;
}

/** Keeps the partial matches that began at `oldest` or later. The others can no longer complete. */
function keep({ begun }: PatternState, key: string, all: readonly TimedEvent[][], oldest: Micros): void {
  const left = all.filter(([first]) => first !== undefined && first.time >= oldest);
  if (left.length === 0) begun.delete(key);
  else begun.set(key, left);
}
