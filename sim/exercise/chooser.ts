/**
 * Generates the choices of a run, or takes them from a repro. Each has its own random stream, so removing one changes no other.
 *
 * A run uses only a few kinds of wait for each purpose, and its own rates of failure and cancellation. That reaches extreme
 * states more often than one fixed mix (Groce et al., "Swarm testing", ISSTA 2012).
 */
import { RandomStream } from '../random/stream.ts';
import type { Choice, Choices } from '../trace/exercise-record.ts';

const WAITS = ['none', 'microtasks', 'short', 'round', 'long'] as const;
type WaitKind = (typeof WAITS)[number];

export const MAX_MICROTASKS = 8;
/** The longest generated wait, in its unit. */
const LONGEST_WAIT = 3;

/** A choice before the fields that have their simplest value are removed. */
export type Draft = Readonly<Record<string, Choice[string] | false | undefined>>;

export class Chooser {
  /** The choices that the run has used. */
  readonly taken: Record<string, Choice> = {};
  /** See `ExerciseRecord.calmChoices`. */
  readonly calm: Record<string, Choice> = {};
  /** See `ExerciseRecord.aliases`. */
  readonly aliases: Record<string, string> = {};
  /** Undefined if the choices are generated. */
  readonly given: Choices | undefined;
  /** In milliseconds. */
  readonly timescale: number;
  /** The windows and other durations that the checks name, in milliseconds. */
  readonly periods: number[] = [];
  private readonly seed: string;
  private readonly styles = new Map<string, unknown>();

  constructor(seed: string, timescale: number, given: Choices | undefined) {
    this.seed = seed;
    this.timescale = timescale;
    this.given = given;
  }

  /** Returns the choice with this name. It is empty if a repro lacks it. */
  choose<T extends Draft>(name: string, generate: (random: RandomStream) => T): Partial<T> {
    const choice = this.plan(name, generate);
    this.take(name, choice);
    return choice;
  }

  /** Like `choose`, for a choice that the run may end before it uses. */
  plan<T extends Draft>(name: string, generate: (random: RandomStream) => T): Partial<T> {
    const { given } = this;
    if (given === undefined) return generate(this.stream(name));
    const found = [name, this.aliases[name]].find((one) => one !== undefined && Object.hasOwn(given, one));
    return ((found && given[found]) ?? {}) as Partial<T>;
  }

  take(name: string, draft: Draft): void {
    const fields = Object.entries(draft).filter(([, value]) => value !== false && value !== undefined);
    if (fields.length > 0) this.taken[name] = Object.fromEntries(fields) as Choice;
  }

  /** Returns a setting of the generator that is the same for the whole run. */
  style<T>(name: string, generate: (random: RandomStream) => T): T {
    return this.styles.getOrInsertComputed(name, () => generate(this.stream(`style ${name}`))) as T;
  }

  /** Returns milliseconds, or microtasks as a negative number. */
  wait(purpose: string, random: RandomStream, unit = this.timescale): number {
    const kinds = this.style(`waits of ${purpose}`, (own): WaitKind[] => [own.pick(WAITS), own.pick(WAITS)]);
    const kind = random.pick(kinds);
    if (kind === 'none') return 0;
    if (kind === 'microtasks') return -random.between(1, MAX_MICROTASKS);
    const share = kind === 'round' ? random.pick([0.5, 1, 2]) : random.next() * (kind === 'short' ? 0.5 : LONGEST_WAIT);
    return Math.max(1, Math.ceil(unit * share));
  }

  private stream(name: string): RandomStream {
    return new RandomStream(this.seed, `exercise/${name}`);
  }
}
