/**
 * Looks for the types of the fields that a handler checks by hand. It changes one field at a time, and keeps a change
 * if the request then gets further, as a coverage-guided fuzzer does.
 */
import type { FieldPath } from '../observation/base/observation.ts';
import { SMALL, type Candidate } from './candidates.ts';

export interface Guess {
  readonly path: FieldPath;
  schema: Candidate;
  untried: Candidate[];
  trials: number;
  isRequired: boolean;
}

export interface Rejection {
  /** The number of fields that the handler has read, and of its statements that have succeeded. */
  readonly depth: number;
  /** The fields that the response names. */
  readonly named: readonly Guess[];
  /** The fields that may have the wrong type, the most likely first. */
  readonly suspects: readonly Guess[];
  /** The fields whose type is right, but that may be too large or not needed. */
  readonly doubted: readonly Guess[];
}

const MAX_TRIALS = 12;
/** The most likely suspect gets this many trials before the others get one. */
const HEAD_START = 2;

export class Trials {
  private left = MAX_TRIALS;
  private running: { readonly guess: Guess; readonly before: Candidate; readonly baseline: Rejection } | undefined;

  keep(): void {
    this.running = undefined;
  }

  /** Ends the running trial, and returns whether it has started another. */
  next(latest: Rejection): boolean {
    const baseline = this.conclude(latest);
    const { suspects, doubted } = baseline;
    const isMild = (one: Candidate): boolean => one === undefined || one === SMALL;
    const indexIn = (guess: Guess): number => guess.untried.findIndex((one) => suspects.includes(guess) || isMild(one));
    const rankOf = (guess: Guess): number => guess.trials - (guess === suspects[0] ? HEAD_START : 0);
    const [guess] = [...suspects, ...doubted].filter((one) => indexIn(one) >= 0).sort((a, b) => rankOf(a) - rankOf(b));
    if (guess === undefined || this.left-- <= 0) return false;
    this.running = { guess, before: guess.schema, baseline };
    [guess.schema] = guess.untried.splice(indexIn(guess), 1);
    guess.trials++;
    return true;
  }

  get isRunning(): boolean {
    return this.running !== undefined;
  }

  /** Returns the rejection of the fields as they now are. */
  private conclude(latest: Rejection): Rejection {
    if (this.running === undefined) return latest;
    const { guess, before, baseline } = this.running;
    this.running = undefined;
    const hasMovedOn = baseline.named.includes(guess) && latest.named.length > 0 && !latest.named.includes(guess);
    if (latest.depth > baseline.depth || (latest.depth === baseline.depth && hasMovedOn)) return latest;
    guess.schema = before;
    return baseline;
  }
}
