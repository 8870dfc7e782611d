/**
 * Precomputes the fixed data of a search: the order of completions, the invocations between them, slots and classes.
 */
import { FOREVER, type Span } from './span.ts';

/** Marks a missing slot, class, step or state. */
export const NONE = -1;

export interface Windows {
  /** The steps that complete, in completion order. */
  readonly returns: Int32Array;
  /** Steps firstArrival[p] … firstArrival[p + 1] - 1 are invoked after completion p - 1 and before completion p. */
  readonly firstArrival: Int32Array;
  /** The slot that each step occupies while it is open, or NONE if the step never completes. */
  readonly slot: Int32Array;
  /** The number of slots, which is the maximum number of concurrently open steps. */
  readonly slotCount: number;
  /** The steps that never complete, grouped into classes with the same effect. Each class is in invocation order. */
  readonly classes: readonly (readonly number[])[];
  /** Returns the name of a class's effect. It is the same in every search that uses the same `effectOf`. */
  nameOf(c: number): string;
  /** The class of each step that never completes, or NONE for other steps. */
  readonly classOf: Int32Array;
  /** The effect number of each step. Steps with the same number have the same input and result. */
  readonly effect: Int32Array;
  readonly effectCount: number;
}

/**
 * Precomputes the windows of `steps`, which must be in invocation order. `effectOf` must be equal for steps with the
 * same input and result.
 */
export function windowsOf<T extends Span>(steps: readonly T[], effectOf: (step: T) => string): Windows {
  const completing: number[] = [];
  const classes: number[][] = [];
  const classOf = new Int32Array(steps.length).fill(NONE);
  const effect = new Int32Array(steps.length);
  const effects = new Map<string, number>();
  const classOfEffect = new Map<number, number>();
  const names: string[] = [];
  steps.forEach((step, i) => {
    const name = effectOf(step);
    const e = effects.get(name) ?? effects.size;
    effects.set(name, e);
    effect[i] = e;
    if (step.ret !== FOREVER) {
      completing.push(i);
      return;
    }
    const c = classOfEffect.get(e) ?? classes.push([]) - 1;
    names[c] = name;
    classOfEffect.set(e, c);
    (classes[c] as number[]).push(i);
    classOf[i] = c;
  });
  completing.sort((a, b) => (steps[a] as Span).ret - (steps[b] as Span).ret);
  const returns = Int32Array.from(completing);
  const nameOf = (c: number): string => names[c] as string;
  return { returns, ...slotsOf(steps, returns), classes, nameOf, classOf, effect, effectCount: effects.size };
}

function slotsOf(steps: readonly Span[], returns: Int32Array): Pick<Windows, 'firstArrival' | 'slot' | 'slotCount'> {
  const firstArrival = new Int32Array(returns.length + 2);
  const slot = new Int32Array(steps.length).fill(NONE);
  const free: number[] = [];
  let slotCount = 0;
  let next = 0;
  for (let p = 0; p <= returns.length; p++) {
    firstArrival[p] = next;
    const last = returns[p];
    const end = last === undefined ? FOREVER : (steps[last] as Span).ret;
    for (; next < steps.length && (steps[next] as Span).call < end; next++) {
      if ((steps[next] as Span).ret !== FOREVER) slot[next] = free.pop() ?? slotCount++;
    }
    if (last !== undefined) free.push(slot[last] as number);
  }
  firstArrival[returns.length + 1] = next;
  return { firstArrival, slot, slotCount };
}
