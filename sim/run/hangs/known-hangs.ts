/**
 * Remembers where a scenario has hung, so that a search or shrinking waits for the whole timeout only once.
 *
 * After a hang, events get a short timeout. One that exceeds it is a hang only if it is at a line that has exceeded the whole
 * timeout before. Otherwise the interruption is premature, and `run` starts again with a longer timeout.
 */
import { SimulationError } from '../../base/errors.ts';

/** The rule that an event breaks if it does not return. */
export const HANG = 'hang';

/** The short timeout, and the one for the run that finds the line of a hang, in milliseconds. */
const SHORT_MS = 100;
export const LOCATING_MS = 1_000;
const LOCATING_RUNS = 4;
/** The factor between the longest event that has returned and the short timeout, and between two attempts. */
const MARGIN = 4;

/** A line of the user's code, or a package. */
export interface Place {
  readonly text: string;
  /** The stack that was sampled there. */
  readonly site: Error;
}

export function commonest(places: readonly Place[]): Place | undefined {
  const count = ({ text }: Place): number => places.filter((one) => one.text === text).length;
  return places.toSorted((a, b) => count(b) - count(a))[0];
}

/** The number of premature interruptions for which no run has been repeated. */
let premature = 0;

export class KnownHangs {
  /** The duration of the longest event that has returned before the first hang, in milliseconds. */
  longestMs = 0;
  /** Set during a run that cannot be repeated. */
  needsWholeTimeout = false;
  /** The last hang, while its place is unknown. */
  unlocated: string | undefined = undefined;
  private shortMs = SHORT_MS;
  /** Maps each place that was sampled in a loop to the one that is reported, so that all runs report the same. */
  private readonly loops = new Map<string, Place>();
  /** The timeout that these hangs have exceeded. */
  private exceededMs = 0;

  /** Whether a hang is known for this timeout. A longer one might let the same code finish. */
  has(wholeMs: number): boolean {
    return wholeMs <= this.exceededMs && (this.loops.size > 0 || this.unlocated !== undefined);
  }

  /** Returns the time after which an event is interrupted. */
  timeoutMs(wholeMs: number): number {
    if (!this.has(wholeMs) || this.needsWholeTimeout) return wholeMs;
    const least = this.unlocated === undefined ? 0 : LOCATING_MS;
    return Math.min(wholeMs, Math.max(least, this.shortMs, MARGIN * this.longestMs));
  }

  /** Returns whether an event, which was sampled at these places, repeats a known hang. */
  repeats(event: string, places: readonly Place[]): boolean {
    const inLoops = places.filter(({ text }) => this.loops.has(text));
    // A single sample can be from a correct event that the host has delayed.
    return event === this.unlocated || (inLoops.length > 1 && 2 * inLoops.length >= places.length);
  }

  /** Adds a hang, and returns the place to report. */
  add(event: string, places: readonly Place[], wholeMs: number): Place | undefined {
    if (wholeMs > this.exceededMs) this.loops.clear();
    this.exceededMs = wholeMs;
    const reported =
      places.map(({ text }) => this.loops.get(text)).find((one) => one !== undefined) ?? commonest(places);
    this.unlocated = reported === undefined ? event : undefined;
    if (reported !== undefined) for (const { text } of places) this.loops.getOrInsert(text, reported);
    return reported;
  }

  addPremature(timeoutMs: number): void {
    premature++;
    this.shortMs = MARGIN * timeoutMs;
  }

  /** Repeats `run` until none of its simulations is interrupted prematurely. */
  untilConclusive<T>(run: () => T): T {
    const before = premature;
    for (; ; premature = before) {
      try {
        const result = run();
        if (premature === before) return result;
      } catch (error) {
        if (premature !== before) continue;
        if (isHang(error)) this.shortMs = SHORT_MS;
        throw error;
      }
    }
  }

  /** Repeats a run that has hung, and returns the error with its place. State that outlives a run can prevent that. */
  locate(run: () => unknown): SimulationError | undefined {
    // The garbage of a loop can cause a collection that takes the time of one attempt.
    for (let i = 0; i < LOCATING_RUNS; i++) {
      try {
        this.untilConclusive(run);
        break;
      } catch (error) {
        if (!isHang(error)) break;
        if (this.unlocated === undefined) return error;
      }
    }
    this.unlocated = undefined;
    return undefined;
  }
}

export const isHang = (error: unknown): error is SimulationError =>
  error instanceof SimulationError && error.rule === HANG;

/** The part of a scenario that identifies it. */
export interface Subject {
  readonly duration: unknown;
}

const known = new WeakMap<object, KnownHangs>();

/** Tools copy a scenario to wrap its `build`, so the key is a function that all copies have, unless the scenario is malformed. */
export const hangsOf = (scenario: Subject): KnownHangs =>
  known.getOrInsertComputed(
    typeof scenario.duration === 'function' ? scenario.duration : scenario,
    () => new KnownHangs(),
  );

/** Returns the result of `run`. If that hangs at an unknown place, it is repeated to find the line. */
export function withHangsLocated<T>(scenario: Subject, isRepeatable: boolean, run: () => T): T {
  const hangs = hangsOf(scenario);
  const { needsWholeTimeout } = hangs;
  hangs.needsWholeTimeout ||= !isRepeatable;
  try {
    return isRepeatable ? hangs.untilConclusive(run) : run();
  } catch (error) {
    if (!isRepeatable || !isHang(error) || hangs.unlocated === undefined) throw error;
    throw hangs.locate(run) ?? error;
  } finally {
    hangs.needsWholeTimeout = needsWholeTimeout;
  }
}
