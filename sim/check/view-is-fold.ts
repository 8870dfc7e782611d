/**
 * That a view says what its log adds up to, when the run ends: the sales report has every sale once.
 *
 * For projections, caches and read models, whatever keeps them up to date. Views that are Maps or records are compared entry by entry, and the witness
 * names the first that differs. A view that still lags behind at the end says something else than the log, so writers stop a while before. O(events).
 */
import { canonicalJson } from '../base/json.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import type { Check, RunView } from './core/check.ts';
import { nothingJudged } from './core/not-evaluated.ts';
import type { Verdict } from './core/verdict.ts';

export interface ViewIsFoldOptions<V, E> {
  readonly name: string;
  /** What the view is called: `sales report`. */
  readonly view: string;
  /** What the events are called, several of them: `sales`. */
  readonly events: string;
  /** The view as it is. undefined: nobody can tell, all are down. */
  readonly viewed: (run: RunView) => V | undefined;
  /** All events in their order. undefined: nobody can tell. */
  readonly logged: (run: RunView) => Iterable<E> | undefined;
  /** How many events there were, where `logged` has several of them in one. Default: as many as it has. */
  readonly count?: (run: RunView) => number;
  /** The view before the first event. */
  readonly initial: () => V;
  /** Changes a view by an event, in place. */
  readonly apply: (view: V, event: E) => void;
}

const OPTIONS: OptionFields<ViewIsFoldOptions<unknown, unknown>> = {
  name: 'the name of the check',
  view: 'what the view is called, such as sales report',
  events: 'what the events are called, such as sales',
  viewed: 'a function from the view of a run to what is judged',
  logged: 'a function from the view of a run to events',
  count: true,
  initial: 'a function that makes the view before the first event',
  apply: 'a function that changes a view by an event',
};

export function viewIsFold<V, E>(options: ViewIsFoldOptions<V, E>): Check {
  checkOptions(options, OPTIONS, 'viewIsFold');
  const { name, view, events } = options;
  const verdict = (run: RunView): Verdict => {
    const common = { check: name, kind: 'history' } as const;
    const [viewed, logged] = [options.viewed(run), options.logged(run)];
    if (viewed === undefined || logged === undefined)
      return { ...common, status: 'undecided', message: `nobody is up at the end to say what the ${view} is to say` };
    const fold = options.initial();
    let count = 0;
    for (const event of logged) {
      options.apply(fold, event);
      count++;
    }
    const differences = differencesOf(entriesOf(viewed), entriesOf(fold));
    const [first] = differences;
    if (first !== undefined) {
      const [key, said, truth] = first;
      const about = key === '' ? '' : ` for ${key}`;
      const more = differences.length === 1 ? '' : ` (and ${differences.length - 1} more differ)`;
      const message = `the ${view} says ${said}${about}, and the ${events} add up to ${truth}${more}`;
      const witness = { sentence: message, at: run.end, operations: [], facts: { differences: differences.length } };
      return { ...common, status: 'violated', message, witness };
    }
    if (count === 0) return nothingJudged({ name, kind: 'history' }, `there were no ${events}`);
    const all = options.count?.(run) ?? count;
    return { ...common, status: 'held', message: `the ${view} says what ${all} ${events} add up to` };
  };
  return {
    name,
    kind: 'history',
    promise: `the ${view} says what all ${events} add up to when the run ends`,
    begin: (run) => ({ finish: () => verdict(run) }),
  };
}

/** What a view says, by key; under '' what has no keys. */
function entriesOf(view: unknown): ReadonlyMap<string, string> {
  if (view instanceof Map) return new Map([...view].map(([key, value]) => [String(key), canonicalJson(value)]));
  if (typeof view !== 'object' || view === null || Array.isArray(view) || view instanceof Set)
    return new Map([['', canonicalJson(view)]]);
  return new Map(Object.entries(view).map(([key, value]) => [key, canonicalJson(value)]));
}

function differencesOf(
  said: ReadonlyMap<string, string>,
  truth: ReadonlyMap<string, string>,
): (readonly [string, string, string])[] {
  const keys = new Set([...truth.keys(), ...said.keys()]);
  return [...keys].flatMap((key) => {
    const [a, b] = [said.get(key), truth.get(key)];
    return a === b ? [] : [[key, a ?? 'nothing', b ?? 'nothing'] as const];
  });
}
