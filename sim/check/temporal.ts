/**
 * Bounded forms of two liveness properties of temporal logic: "leads to" (P ~> Q in TLA+) and "eventually always" (<>[]P).
 *
 * Both record when their predicates change, and compare those times with the faults only at the end. A pilot run, which
 * knows its faults late, can therefore evaluate them.
 */
import { ConfigError } from '../base/errors.ts';
import { checkOptions } from '../base/options.ts';
import { isSameData } from '../base/values/same-data.ts';
import { durationText, instantText, parseDuration, type Duration, type Micros } from '../base/time.ts';
import type { Check, CheckRun, PredicateResult, RunView } from './core/check.ts';
import { notEvaluated } from './core/not-evaluated.ts';
import { endedEarly, isSatisfied, neverHealed, resumedAt, violation } from './core/predicates.ts';
import type { Verdict } from './core/verdict.ts';
import { watchInputs } from './core/constant-inputs.ts';
import { EVENTUALLY_OPTIONS, watchedBy, type EventuallyOptions, type StateCheckOptions } from './states.ts';

/** A period in which a predicate was false, with the changes of its result. `until` is infinite while the period lasts. */
interface Lapse {
  readonly from: Micros;
  until: Micros;
  results: { readonly at: Micros; readonly result: PredicateResult }[];
}

const MAX_RESULTS = 1_000;

/**
 * Adds a result, and at times drops those that cannot explain a violation. That needs the times of the faults, so a pilot run
 * may then have to be repeated.
 */
function addResult(
  lapse: Lapse,
  result: PredicateResult,
  view: RunView,
  dueAt: (lapse: Lapse, healedAt: Micros) => Micros,
): void {
  if (!isSameData(lapse.results.at(-1)?.result, result)) lapse.results.push({ at: view.now, result });
  if (lapse.results.length <= MAX_RESULTS) return;
  const healedAt = view.expectsFaults?.() === true ? undefined : view.healedAt;
  const from = healedAt === undefined ? Infinity : resumedAt(view, healedAt);
  lapse.results = [{ at: lapse.from, result: resultAt(lapse, dueAt(lapse, from)) }];
}

/** A violation is explained by the result at its own time, although the lapse can last longer. */
const resultAt = ({ results }: Lapse, time: Micros): PredicateResult =>
  results.findLast(({ at }) => at <= time)?.result ?? false;

function checkPredicate(predicate: unknown, field: string): void {
  if (typeof predicate !== 'function') throw new ConfigError(field, predicate, 'a function of the view');
}

export interface LeadsToOptions extends StateCheckOptions {
  /** The time limit, counted from the trigger or from when the last fault heals, whichever is later. */
  readonly within: Duration;
}

/**
 * Checks liveness: whenever `trigger` is true, `response` is true then or within a time limit. A string counts as false,
 * and that of `response` explains the failure. A trigger just before the end of the run is ignored. The check is undecided
 * if no trigger was evaluated, or if a fault never heals and is not marked `stays`.
 */
export function leadsTo(
  name: string,
  trigger: (view: RunView) => PredicateResult,
  response: (view: RunView) => PredicateResult,
  options: LeadsToOptions,
): Check {
  checkOptions(options, EVENTUALLY_OPTIONS, 'leadsTo');
  checkPredicate(trigger, `${name}: trigger`);
  checkPredicate(response, `${name}: response`);
  const within = parseDuration(options.within, `${name}: within`);
  const check = { name, kind: 'eventually' } as const;
  const dueAt = ({ from }: Lapse, healedAt: Micros): Micros => Math.max(from, healedAt) + within;
  return {
    ...check,
    recoveryTime: within,
    comparesNodes: true,
    promise: `within ${durationText(within)} after each trigger and after the faults: ${name}`,
    watches: watchedBy(name, options),
    begin(view): CheckRun {
      const slow: Lapse[] = [];
      let open: Lapse | undefined;
      let longest: Micros | undefined;
      const evaluate = (): void => {
        if (open === undefined && !isSatisfied(trigger(view), name)) return;
        open ??= { from: view.now, until: Infinity, results: [] };
        const result = response(view);
        if (!isSatisfied(result, name)) {
          addResult(open, result, view, dueAt);
          return;
        }
        open.until = view.now;
        longest = Math.max(longest ?? 0, open.until - open.from);
        if (open.until - open.from > within) slow.push(open);
        open = undefined;
      };
      const finish = (): Verdict => {
        const { healedAt, end } = view;
        if (healedAt === undefined) return neverHealed(check);
        evaluate();
        const from = resumedAt(view, healedAt);
        for (const lapse of open === undefined ? slow : [...slow, open]) {
          const deadline = dueAt(lapse, from);
          if (lapse.until <= deadline) continue;
          if (deadline <= end) {
            view.recordReads?.(name, response);
            const summary = `“${name}” was triggered at ${instantText(lapse.from)} and had no response by ${instantText(deadline)}`;
            return violation(check, summary, deadline, resultAt(lapse, deadline));
          }
          // Earlier responses prove nothing about a trigger that a fault may have blocked permanently.
          if (longest === undefined || lapse.from < healedAt || dueAt(lapse, healedAt) <= end)
            return endedEarly(check, end, deadline);
        }
        if (longest === undefined) return notEvaluated(check, 'the trigger was never true');
        const message = `the slowest response took ${durationText(longest)}`;
        return { check: name, kind: 'eventually', status: 'held', message };
      };
      return { handled: evaluate, disturbed: evaluate, finish };
    },
  };
}

/**
 * Checks stability ("eventually and from then on"): `predicate` is true from a deadline after the last fault until the end
 * of the run. A string counts as false, and explains the failure. The check is undecided if the run ends before the deadline,
 * or if a fault never heals and is not marked `stays`.
 */
export function eventuallyAlways(
  name: string,
  predicate: (view: RunView) => PredicateResult,
  options: EventuallyOptions,
): Check {
  checkOptions(options, EVENTUALLY_OPTIONS, 'eventuallyAlways');
  checkPredicate(predicate, `${name}: predicate`);
  const within = parseDuration(options.within, `${name}: within`);
  const check = { name, kind: 'eventually' } as const;
  const dueAt = ({ from }: Lapse, healedAt: Micros): Micros => Math.max(from, healedAt + within);
  return {
    ...check,
    recoveryTime: within,
    comparesNodes: true,
    promise: `within ${durationText(within)} after the faults, and from then on: ${name}`,
    watches: watchedBy(name, options),
    begin(view): CheckRun {
      watchInputs(view, name, predicate);
      let last: Lapse | undefined;
      const evaluate = (): void => {
        const result = predicate(view);
        if (isSatisfied(result, name)) {
          if (last?.until === Infinity) last.until = view.now;
          return;
        }
        if (last?.until !== Infinity) last = { from: view.now, until: Infinity, results: [] };
        addResult(last, result, view, dueAt);
      };
      const finish = (): Verdict => {
        if (view.healedAt === undefined) return neverHealed(check);
        if (view.end < view.healedAt + within) return endedEarly(check, view.end, view.healedAt + within);
        evaluate();
        const isInTime = last === undefined || last.until <= view.healedAt + within;
        const from = isInTime ? view.healedAt : resumedAt(view, view.healedAt);
        const deadline = from + within;
        if (view.end < deadline) return endedEarly(check, view.end, deadline);
        if (last === undefined || last.until <= deadline)
          return { check: name, kind: 'eventually', status: 'held', message: `since ${instantText(last?.until ?? 0)}` };
        view.recordReads?.(name, predicate);
        const at = dueAt(last, from);
        const summary = `“${name}” must hold from ${instantText(deadline)} on, but was false at ${instantText(at)}`;
        return violation(check, summary, at, resultAt(last, at));
      };
      return { handled: evaluate, disturbed: evaluate, finish };
    },
  };
}
