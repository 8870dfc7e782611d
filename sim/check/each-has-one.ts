/**
 * That two lists agree, item by item, when the run ends: each order has its bill, and each bill its order.
 *
 * For what one part of a system owes another over queues and logs. Violated by a cause without an effect, by one with several, and by an effect without
 * a cause. O(causes + effects).
 */
import { checkOptions, type OptionFields } from '../base/options.ts';
import type { Check, RunView } from './core/check.ts';
import { withPending } from './core/pending.ts';
import { nothingJudged } from './core/not-evaluated.ts';
import type { Verdict } from './core/verdict.ts';

export interface EachHasOneOptions {
  readonly name: string;
  /** What one of the first list is called: `order`. */
  readonly cause: string;
  /** What one of the second is called: `bill`. */
  readonly effect: string;
  /** Names of the first. undefined: nobody can tell, all are down. */
  readonly causes: (view: RunView) => Iterable<string> | undefined;
  /** For each of the second the name that it belongs to, as often as there are any. undefined: nobody can tell. */
  readonly effects: (view: RunView) => Iterable<string> | undefined;
  /**
   * Returns the causes that still wait in a queue or log at the end of the run. They are reported as pending, not as lost. Return undefined if that cannot be read.
   * @defaultValue nothing is pending
   */
  readonly pending?: (view: RunView) => Iterable<string> | undefined;
}

const OPTIONS: OptionFields<EachHasOneOptions> = {
  name: 'the name of the check',
  cause: 'what the first are called, such as order',
  effect: 'what the second are called, such as bill',
  causes: 'a function from the view of a run to names',
  effects: 'a function from the view of a run to names',
  pending: true,
};

export function eachHasOne(options: EachHasOneOptions): Check {
  checkOptions(options, OPTIONS, 'eachHasOne');
  const { name, cause, effect } = options;
  const verdict = (view: RunView): Verdict => {
    const common = { check: name, kind: 'history' } as const;
    const [causes, effects] = [options.causes(view), options.effects(view)];
    if (causes === undefined || effects === undefined)
      return { ...common, status: 'undecided', message: `nobody is up at the end to say what has its ${effect}` };
    const counts = new Map<string, number>();
    for (const id of causes) counts.set(id, 0);
    const strays: string[] = [];
    for (const id of effects) {
      const count = counts.get(id);
      if (count === undefined) strays.push(id);
      else counts.set(id, count + 1);
    }
    const waiting = options.pending === undefined ? [] : options.pending(view);
    const backlog = waiting && new Set(waiting);
    const open = [...counts].flatMap(([id, count]) => (count === 0 ? [id] : []));
    const without = open.filter((id) => backlog?.has(id) === false);
    const several = [...counts].filter(([, count]) => count > 1);
    if (counts.size === 0 && strays.length === 0)
      return nothingJudged({ name, kind: 'history' }, `there was no ${cause}`);
    const wrong: string[] = [];
    if (without.length > 0) wrong.push(`${cause} ${without[0]} has no ${effect}${others(without.length)}`);
    const [twice] = several;
    if (twice !== undefined) wrong.push(`${cause} ${twice[0]} has ${twice[1]} ${effect}s${others(several.length)}`);
    if (strays.length > 0)
      wrong.push(`there is a ${effect} for ${strays[0]}, and no such ${cause}${others(strays.length)}`);
    if (wrong.length === 0) {
      const done = counts.size - open.length;
      const held = `each of ${done} ${cause}s has one ${effect}, and there is no other`;
      const work = { pending: open.length, done, isKnown: backlog !== undefined };
      return withPending({ ...common, status: 'held', message: held }, work);
    }
    const message = wrong.join('; ');
    // Those of the first ones: their ways through the system say what went wrong.
    const first = [without[0], twice?.[0], strays[0]];
    const operations = view.operations.filter(({ input }) => first.includes(String(input))).map(({ id }) => id);
    const facts = { without: without.length, several: several.length, strays: strays.length };
    return {
      ...common,
      status: 'violated',
      message,
      witness: { sentence: message, at: view.end, operations, mandatory: operations, facts },
    };
  };
  return {
    name,
    kind: 'history',
    promise: `each ${cause} has one ${effect} when the run ends, and no ${effect} is of anything else`,
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}

/** How many more are wrong in the same way. */
const others = (count: number): string => (count === 1 ? '' : ` (and ${count - 1} more)`);
