/**
 * Checks the linearizability of any object that has a pure sequential specification, by depth-first search
 * (interval-search.ts).
 *
 * States with equal canonical JSON are one state, steps with the same input and result are one effect, and each
 * transition is computed once. Four pruning rules of the register search carry over. A read-only operation is placed as
 * soon as it matches the state. Among open steps with the same effect, only the one that completes first is tried.
 * Indefinite steps with the same effect are only counted. An indefinite step that changes nothing is dropped.
 *
 * The search takes O(n · 2^k · states) for k concurrent operations, and is limited by the budget.
 */
import { ConfigError } from '../../base/errors.ts';
import { orderedJson } from '../../base/values/comparable.ts';
import type { Conflict, Decision } from './counterexample.ts';
import { IntervalSearch, type SearchResult } from './interval-search.ts';
import { callOf, type Automaton, type Call } from './object-model.ts';
import { NONE, windowsOf } from './search-window.ts';
import type { Span } from './span.ts';

/**
 * Searches for a linearization of `spans`, which must be in invocation order. The result is `undecided` after `budget`
 * branching steps.
 */
export const searchSequential = <S>(
  spans: readonly Span[],
  automaton: Automaton<S>,
  budget: number,
): SearchResult<Span> => new SequentialSearch(spans, automaton, budget).run();

/** Runs the search and returns its result as a Decision. */
export function decideBySearch<S, C extends Conflict>(
  spans: readonly Span[],
  automaton: Automaton<S>,
  budget: number,
): Decision<C> {
  const { status, steps, reached } = searchSequential(spans, automaton, budget);
  return { status, steps, reached };
}

function effectOf({ f, input, output, outcome, client }: Call, byClient: boolean): string {
  const who = byClient ? orderedJson(client) : '';
  return `${f} ${outcome} ${orderedJson(input)} ${orderedJson(output)} ${who}`;
}

class SequentialSearch<S> extends IntervalSearch<Span> {
  private readonly automaton: Automaton<S>;
  private readonly calls: readonly Call[];
  private readonly states: S[] = [];
  private readonly numbers = new Map<string, number>();
  /** The cached transitions: for each state and effect, the number of the next state, or NONE. */
  private readonly transitions = new Map<number, number>();

  constructor(spans: readonly Span[], automaton: Automaton<S>, budget: number) {
    const calls = new Map(spans.map((span) => [span, callOf(span)]));
    const effect = (span: Span): string => effectOf(calls.get(span) as Call, automaton.byClient);
    super(spans, windowsOf(spans, effect), 0, budget);
    this.automaton = automaton;
    this.calls = [...calls.values()];
    this.numberOf(automaton.init());
  }

  protected allowed(i: number): boolean {
    const next = this.after(i);
    return next !== NONE && ((this.steps[i] as Span).required || next !== this.value);
  }

  protected after(i: number): number {
    const key = this.value * this.windows.effectCount + (this.windows.effect[i] as number);
    const known = this.transitions.get(key);
    if (known !== undefined) return known;
    const call = this.calls[i] as Call;
    const state = this.automaton.step(this.states[this.value] as S, call);
    const next = state === undefined ? NONE : this.numberOf(state);
    if (next !== NONE && next !== this.value && this.automaton.observes(call.f))
      throw new ConfigError('observers', call.f, 'operations that never change the state');
    this.transitions.set(key, next);
    return next;
  }

  protected agrees(i: number): boolean {
    return this.automaton.observes((this.calls[i] as Call).f) && this.after(i) === this.value;
  }

  protected worthPlacing(): boolean {
    return true;
  }

  protected survives(): boolean {
    return true;
  }

  protected account(): void {}

  private numberOf(state: S): number {
    const text = orderedJson(state);
    let number = this.numbers.get(text);
    if (number === undefined) {
      number = this.states.push(state) - 1;
      this.numbers.set(text, number);
    }
    return number;
  }
}
