/**
 * Reconciles two lists at the end of a run: for example, each order has exactly one bill, and each bill has an order.
 *
 * Use it for work that one component passes to another through queues or logs. It takes O(causes + effects).
 */
import { checkOptions, type OptionFields } from '../base/options.ts';
import { undecided } from '../base/diagnostics/undecided.ts';
import type { Check, RunView } from './core/check.ts';
import { withPending } from './core/pending.ts';
import { notEvaluated } from './core/not-evaluated.ts';
import type { Verdict } from './core/verdict.ts';

export interface EachHasOneOptions {
  /** The title of the check. */
  readonly name: string;
  /** The noun for an item of the first list, such as `order`. */
  readonly cause: string;
  /** The noun for an item of the second list, such as `bill`. */
  readonly effect: string;
  /** Returns the ids of the causes, or undefined if they cannot be read because all nodes are down. */
  readonly causes: (view: RunView) => Iterable<string> | undefined;
  /**
   * Returns, for each effect, the id of its cause, including duplicates. Return undefined if the effects cannot be
   * read.
   */
  readonly effects: (view: RunView) => Iterable<string> | undefined;
  /**
   * Returns the causes that are still waiting in a queue or log at the end of the run. They are reported as pending,
   * not as lost. Return undefined if the backlog cannot be read.
   * @defaultValue Nothing is pending.
   */
  readonly pending?: (view: RunView) => Iterable<string> | undefined;
}

const OPTIONS: OptionFields<EachHasOneOptions> = {
  name: 'the name of the check',
  cause: 'the noun for a cause, such as order',
  effect: 'the noun for an effect, such as bill',
  causes: 'a function from the view of a run to ids',
  effects: 'a function from the view of a run to ids',
  pending: true,
};

/**
 * Checks that each cause has exactly one effect at the end of the run, such as one bill per order. A cause with no
 * effect or with several, and an effect without a cause, violate it.
 */
export function eachHasOne(options: EachHasOneOptions): Check {
  checkOptions(options, OPTIONS, 'eachHasOne');
  const { name, cause, effect } = options;
  const verdict = (view: RunView): Verdict => {
    const common = { check: name, kind: 'history' } as const;
    const causes = options.causes(view);
    const effects = options.effects(view);
    if (causes === undefined || effects === undefined)
      return {
        ...common,
        ...undecided('state-unreadable', `no node is up at the end of the run, so the ${effect}s cannot be read`),
      };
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
      return notEvaluated({ name, kind: 'history' }, `there was no ${cause}`);
    const wrong: string[] = [];
    if (without.length > 0) wrong.push(`${cause} ${without[0]} has no ${effect}${others(without.length)}`);
    const [twice] = several;
    if (twice !== undefined) wrong.push(`${cause} ${twice[0]} has ${twice[1]} ${effect}s${others(several.length)}`);
    if (strays.length > 0)
      wrong.push(`there is a ${effect} for ${strays[0]}, but no such ${cause}${others(strays.length)}`);
    if (wrong.length === 0) {
      const done = counts.size - open.length;
      const held = `each of ${done} ${cause}s has exactly one ${effect}, and there are no others`;
      const work = { pending: open.length, done, isKnown: backlog !== undefined };
      return withPending({ ...common, status: 'held', message: held }, work);
    }
    const message = wrong.join('; ');
    // Include the operations of the first mismatch of each kind, because their traces show what went wrong.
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
    promise: `each ${cause} has exactly one ${effect} when the run ends, and each ${effect} has its ${cause}`,
    begin: (view) => ({ finish: () => verdict(view) }),
  };
}

/** Formats the number of further mismatches of the same kind. */
const others = (count: number): string => (count === 1 ? '' : ` (and ${count - 1} more)`);
