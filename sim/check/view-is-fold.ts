/**
 * Checks that a materialised view matches its event log at the end of a run: for example, the sales report counts every
 * sale once.
 *
 * Use it for projections, caches and CQRS read models, however they are updated. Maps and records are compared entry by
 * entry, and the witness names the first difference. A view that still lags at the end counts as wrong, so stop the
 * writers some time earlier. The check takes O(events).
 */
import { builtInTypeOf } from '../base/values/kinds.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { undecided } from '../base/diagnostics/undecided.ts';
import { comparableJson } from '../base/values/comparable.ts';
import type { Check, RunView } from './core/check.ts';
import { notEvaluated } from './core/not-evaluated.ts';
import type { Verdict } from './core/verdict.ts';

export interface ViewMatchesLogOptions<V, E> {
  /** The title of the check. */
  readonly name: string;
  /** The noun for the view, such as `sales report`. */
  readonly view: string;
  /** The plural noun for the events, such as `sales`. */
  readonly events: string;
  /** Returns the actual view, or undefined if it cannot be read because all nodes are down. */
  readonly viewed: (run: RunView) => V | undefined;
  /** Returns all events in order, or undefined if they cannot be read. */
  readonly logged: (run: RunView) => Iterable<E> | undefined;
  /**
   * Returns the number of events to report, if `logged` combines several events in one item.
   * @defaultValue The number of items.
   */
  readonly count?: (run: RunView) => number;
  /** Creates the view as it is before the first event. */
  readonly initial: () => V;
  /** Applies an event to a view, in place. */
  readonly apply: (view: V, event: E) => void;
}

const OPTIONS: OptionFields<ViewMatchesLogOptions<unknown, unknown>> = {
  name: 'the name of the check',
  view: 'the noun for the view, such as sales report',
  events: 'the plural noun for the events, such as sales',
  viewed: 'a function from the view of a run to the materialised view',
  logged: 'a function from the view of a run to events',
  count: true,
  initial: 'a function that creates the empty view',
  apply: 'a function that applies an event to a view',
};

/**
 * Checks that a materialised view, such as a CQRS read model, equals the result of replaying its event log at the end
 * of the run.
 */
export function viewMatchesLog<V, E>(options: ViewMatchesLogOptions<V, E>): Check {
  checkOptions(options, OPTIONS, 'viewMatchesLog');
  const { name, view, events } = options;
  const verdict = (run: RunView): Verdict => {
    const common = { check: name, kind: 'history' } as const;
    const viewed = options.viewed(run);
    const logged = options.logged(run);
    if (viewed === undefined || logged === undefined)
      return {
        ...common,
        ...undecided('state-unreadable', `no node is up at the end of the run, so the ${view} cannot be checked`),
      };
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
      const message = `the ${view} shows ${said}${about}, but the ${events} add up to ${truth}${more}`;
      const witness = { sentence: message, at: run.end, operations: [], facts: { differences: differences.length } };
      return { ...common, status: 'violated', message, witness };
    }
    if (count === 0) return notEvaluated({ name, kind: 'history' }, `there were no ${events}`);
    const all = options.count?.(run) ?? count;
    return { ...common, status: 'held', message: `the ${view} matches ${all} ${events}` };
  };
  return {
    name,
    kind: 'history',
    promise: `the ${view} matches all ${events} when the run ends`,
    begin: (run) => ({ finish: () => verdict(run) }),
  };
}

const KEYLESS_TYPES = ['Array', 'Set', 'Date', 'RegExp', 'ArrayBuffer'];

const keyText = (key: unknown): string => (typeof key === 'object' ? comparableJson(key) : String(key));

/** Returns the entries of a view by key. A view without keys has one entry, under ''. */
function entriesOf(view: unknown): ReadonlyMap<string, string> {
  if (view instanceof Map) return new Map([...view].map(([key, value]) => [keyText(key), comparableJson(value)]));
  if (typeof view !== 'object' || view === null || KEYLESS_TYPES.includes(builtInTypeOf(view)))
    return new Map([['', comparableJson(view)]]);
  return new Map(Object.entries(view).map(([key, value]) => [key, comparableJson(value)]));
}

function differencesOf(
  said: ReadonlyMap<string, string>,
  truth: ReadonlyMap<string, string>,
): (readonly [string, string, string])[] {
  const keys = new Set([...truth.keys(), ...said.keys()]);
  return [...keys].flatMap((key) => {
    const a = said.get(key);
    const b = truth.get(key);
    return a === b ? [] : [[key, a ?? 'nothing', b ?? 'nothing'] as const];
  });
}
