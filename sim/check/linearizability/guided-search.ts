/**
 * Checks the linearizability of a compare-and-set register by a guided depth-first search. It handles the NP-complete
 * cases: repeated values, indefinite operations (those with an unknown outcome) and rejected compare-and-sets.
 *
 * The search moves from completion to completion. At each one it places the completing step as late as possible ("just
 * in time"), after any other open steps that it chooses. It follows Wing and Gong (1993) and Lowe, "Testing for
 * linearizability" (2017), with seven pruning rules, all sound and complete:
 *
 * 1. Window key: a configuration is (next completion, open steps already placed, value, indefinite steps used), which
 *    takes a few words for any length of history. A configuration that has failed is not visited again.
 *
 * 2. Reads first: an open read or mismatch that the current value satisfies is placed immediately, without branching.
 *
 * 3. Classes: indefinite steps with the same effect are interchangeable, so they are only counted. They are never
 *    mandatory.
 *
 * 4. Dominance: a configuration that failed with fewer indefinite steps used also fails with more.
 *
 * 5. Observers: an optional write is placed only where a step can observe it next.
 *
 * 6. Needed values: a value that must still be observed is not overwritten if no remaining step can write it again.
 *
 * 7. Earliest deadline first: the open step that completes first is tried first. Among steps with the same effect, only
 *    that one is tried.
 *
 * All choices have a fixed order and the budget counts steps, so the result is reproducible, even if it is `undecided`.
 */
import { IntervalSearch, type SearchResult } from './interval-search.ts';
import { INITIAL, NOTHING, withoutUnobserved } from './register-step.ts';
import type { RegisterStep } from './register-step.ts';
import { NONE, windowsOf } from './search-window.ts';

/**
 * Searches for a linearization of `steps`, which must be in invocation order. The result is `undecided` after `budget`
 * branching steps.
 */
export const searchRegister = (
  steps: readonly RegisterStep[],
  valueCount: number,
  budget: number,
): SearchResult<RegisterStep> => registerSearch(steps, valueCount, budget).run();

/** Creates the same search without running it, so that the caller can run it incrementally. */
export const registerSearch = (
  steps: readonly RegisterStep[],
  valueCount: number,
  budget: number,
): IntervalSearch<RegisterStep> => new GuidedSearch(withoutUnobserved(steps), valueCount, budget);

class GuidedSearch extends IntervalSearch<RegisterStep> {
  /**
   * For each value, the number of remaining steps that must observe it. `writersLeft` counts those that can write it.
   */
  private readonly observersLeft: Int32Array;
  private readonly writersLeft: Int32Array;
  /** Like `observersLeft`, but including optional steps. */
  private readonly interest: Int32Array;
  private readonly mismatches: boolean;
  private isFutile: boolean | undefined = undefined;

  constructor(steps: readonly RegisterStep[], valueCount: number, budget: number) {
    super(
      steps,
      windowsOf(steps, ({ kind, from, to }) => `${kind} ${from} ${to}`),
      INITIAL,
      budget,
    );
    this.observersLeft = new Int32Array(valueCount);
    this.writersLeft = new Int32Array(valueCount);
    this.interest = new Int32Array(valueCount);
    this.mismatches = steps.some((step) => step.kind === 'mismatch');
    for (let i = 0; i < steps.length; i++) this.account(i, 1);
  }

  override run(limit?: number): SearchResult<RegisterStep> {
    // Compute this only before the first run, because placed steps are then no longer counted.
    this.isFutile ??= this.unwritten();
    return this.isFutile ? { status: 'violated', steps: 0, reached: -1 } : super.run(limit);
  }

  protected allowed(i: number): boolean {
    const { from, to, required, kind } = this.steps[i] as RegisterStep;
    if (to === NOTHING || (kind === 'cas' && from !== this.value)) return false;
    if (to !== this.value && this.writersLeft[this.value] === 0) {
      const own = kind === 'cas' && required ? 1 : 0;
      if ((this.observersLeft[this.value] as number) > own) return false;
    }
    if (required) return true;
    if (to === this.value) return false;
    // An optional write needs an observer directly after it. That observer must be open now, unless the write is the
    // step that completes here.
    return i === this.next() ? this.wanted(to) : this.observable(to);
  }

  protected after(i: number): number {
    const { to } = this.steps[i] as RegisterStep;
    return to === NOTHING ? this.value : to;
  }

  /** Returns whether the current value satisfies a read or mismatch (rule 2). */
  protected agrees(i: number): boolean {
    const { kind, from } = this.steps[i] as RegisterStep;
    return kind === 'read' ? from === this.value : kind === 'mismatch' && from !== this.value;
  }

  protected worthPlacing(i: number): boolean {
    return this.wanted((this.steps[i] as RegisterStep).to);
  }

  protected survives(i: number): boolean {
    return !this.starved((this.steps[i] as RegisterStep).to);
  }

  /** Returns whether a remaining step may observe a write of `value`. */
  private wanted(value: number): boolean {
    return this.mismatches || (this.interest[value] as number) > 0;
  }

  /** Returns whether an open step could observe `value` if it were written now (rule 5). */
  private observable(value: number): boolean {
    const { slotCount, classes } = this.windows;
    for (let s = 0; s < slotCount; s++) {
      const i = this.open[s] as number;
      if (i === NONE || this.isPlaced(s)) continue;
      const step = this.steps[i] as RegisterStep;
      if (step.kind === 'mismatch' ? step.from !== value : step.from === value) return true;
    }
    for (let c = 0; c < classes.length; c++) {
      const i = this.available(c);
      if (i !== NONE && (this.steps[i] as RegisterStep).from === value) return true;
    }
    return false;
  }

  protected account(i: number, by: 1 | -1): void {
    const { from, to, required, kind } = this.steps[i] as RegisterStep;
    if (to !== NOTHING) this.writersLeft[to] = (this.writersLeft[to] as number) + by;
    if (from === NOTHING || kind === 'mismatch') return;
    this.interest[from] = (this.interest[from] as number) + by;
    if (required) this.observersLeft[from] = (this.observersLeft[from] as number) + by;
  }

  /** Returns whether a value must still be observed, but is not the current value and can no longer be written. */
  private starved(value: number): boolean {
    return value !== this.value && (this.observersLeft[value] as number) > 0 && this.writersLeft[value] === 0;
  }

  private unwritten(): boolean {
    for (let v = 0; v < this.observersLeft.length; v++) if (this.starved(v)) return true;
    return false;
  }
}
