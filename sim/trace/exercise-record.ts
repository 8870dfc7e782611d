/** The choices and the events of a run of `exercise`, as plain data. */
import type { Micros } from '../base/time.ts';

/**
 * The fields of one choice. An absent field has its simplest value: no wait, no failure, no cancellation. A number is simpler
 * the nearer it is to 0. A wait is in milliseconds, or in microtasks if it is negative.
 */
export type Choice = Readonly<Record<string, number | string | true>>;

/** Everything that an exercise has generated, by name: `call 3`, or `task(3) #1` for the first such use of a fake. */
export type Choices = Readonly<Record<string, Choice>>;

/** A call of the class, or one use of a fake. */
export interface ExerciseSpan {
  /** Such as `#3 get(a)` or `load(a)`. */
  readonly label: string;
  readonly kind: 'call' | 'fake';
}

export interface ExerciseEvent {
  readonly at: Micros;
  readonly kind: 'start' | 'success' | 'failure' | 'cancel' | 'note' | 'violation';
  /** The index of its span. `text` then continues the span's label. */
  readonly span?: number;
  readonly text: string;
  /** The line of the user's code. Only a recorded run has it. */
  readonly source?: string;
  /** The row of the trace in which it happened, or 0. */
  readonly row: number;
  /** For a violation, the title of its check. */
  readonly check?: string;
  /** For a violation of `t.check`, the label of the call in which it was evaluated. */
  readonly during?: string;
  /** For a violation, the range of the events that its sentence summarises, without the end. */
  readonly summarises?: readonly [from: number, to: number];
}

export interface ExerciseRecord {
  readonly choices: Choices;
  /** The calls and fakes of the calm phase, as the choices with which a workload would repeat them. */
  readonly calmChoices: Choices;
  /**
   * A second name for the choice of a fake's use, such as `use 1 of task in call 3`. It does not contain the arguments, which can
   * change when another call is removed. A run takes a choice under either name.
   */
  readonly aliases: Readonly<Record<string, string>>;
  /** The number of events that only a stricter option would reject, by their description. */
  readonly allowed: Readonly<Record<string, number>>;
  /** The checks that had nothing to evaluate. One run need not reach each, but a search must. */
  readonly unobserved: readonly { readonly check: string; readonly reason: string }[];
  readonly spans: readonly ExerciseSpan[];
  /** In the order in which they happened. */
  readonly events: readonly ExerciseEvent[];
}
