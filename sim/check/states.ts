/**
 * Checks on the state of a run: `always` (safety), `sometimes` (coverage: a run in which the situation never arises
 * proves nothing about it) and `eventually` (liveness, within a bound after the last fault heals).
 *
 * A predicate is evaluated after each event on a watched node, because the states that it reads cannot change in
 * between. `eventually` is also evaluated when the last fault heals.
 */
import { requireSynchronous } from '../base/synchronous.ts';
import { ConfigError } from '../base/errors.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { durationText, instantText, parseDuration, type Duration, type Micros } from '../base/time.ts';
import type { PredicateResult, Check, CheckRun, RunView } from './core/check.ts';
import { nodesOfRoles } from './core/roles.ts';
import type { Verdict, Witness } from './core/verdict.ts';
import { endedEarly, isSatisfied, neverHealed, resumedAt, violation } from './core/predicates.ts';
import { watchInputs } from './core/constant-inputs.ts';
import { plural } from '../base/text.ts';

export interface StateCheckOptions {
  /**
   * The roles of the nodes to watch.
   * @defaultValue All nodes.
   */
  readonly roles?: readonly string[];
}

const STATE_CHECK_OPTIONS: OptionFields<StateCheckOptions> = { roles: true };

export const watchedBy =
  (name: string, { roles }: StateCheckOptions) =>
  (view: RunView): readonly string[] =>
    nodesOfRoles(view, roles, `${name}: roles`).map(({ id }) => id);

const witnessOf = (answer: PredicateResult, name: string, at: Micros): Witness => {
  if (typeof answer === 'object') {
    if (typeof answer?.sentence !== 'string')
      throw new ConfigError(
        `the check “${name}”`,
        answer,
        'true, or the reason for the violation: a string, or an object with a sentence',
      );
    return { ...answer, at, operations: [] };
  }
  if (typeof answer === 'string') return { sentence: answer, at, operations: [] };
  const hint = answer === undefined ? ': its predicate returned undefined instead of true' : '';
  const sentence = `“${name}” does not hold at ${instantText(at)}${hint}`;
  return { sentence, at, operations: [], violation: { code: 'predicate-false', check: name } };
};

/**
 * Checks an invariant (a safety property): `predicate` holds in every state of the run. To explain a violation, return
 * a string, or an object with a sentence and facts, instead of true.
 */
export function always(
  name: string,
  predicate: (view: RunView) => PredicateResult,
  options: StateCheckOptions = {},
): Check {
  checkOptions(options, STATE_CHECK_OPTIONS, 'always');
  return {
    name,
    kind: 'always',
    isInvariant: true,
    promise: `always: ${name}`,
    watches: watchedBy(name, options),
    begin(view): CheckRun {
      watchInputs(view, name, predicate);
      let witness: Witness | undefined;
      let evaluations = 0;
      const evaluate = (): void => {
        if (witness !== undefined) return;
        evaluations++;
        const answer = requireSynchronous(predicate(view), name);
        if (answer === true) return;
        witness = witnessOf(answer, name, view.now);
        view.recordReads?.(name, predicate);
      };
      return {
        handled: evaluate,
        isViolated: () => witness !== undefined,
        finish(): Verdict {
          if (evaluations === 0) evaluate();
          if (witness === undefined) {
            return { check: name, kind: 'always', status: 'held', message: `held in ${plural(evaluations, 'state')}` };
          }
          return { check: name, kind: 'always', status: 'violated', message: witness.sentence, witness };
        },
      };
    },
  };
}

/**
 * Checks coverage: `predicate` is true at least once in the run. Use it to confirm that the run reached the situation
 * under test. A string counts as false, and explains the failure.
 */
export function sometimes(
  name: string,
  predicate: (view: RunView) => PredicateResult,
  options: StateCheckOptions = {},
): Check {
  checkOptions(options, STATE_CHECK_OPTIONS, 'sometimes');
  return {
    name,
    kind: 'sometimes',
    promise: `sometimes: ${name}`,
    watches: watchedBy(name, options),
    begin(view): CheckRun {
      let first: Micros | undefined;
      let last: PredicateResult = false;
      const evaluate = (): void => {
        if (first !== undefined) return;
        last = predicate(view);
        if (isSatisfied(last, name)) first = view.now;
      };
      return {
        handled: evaluate,
        isMet: () => first !== undefined,
        finish(): Verdict {
          evaluate();
          if (first !== undefined) {
            return { check: name, kind: 'sometimes', status: 'held', message: `first at ${instantText(first)}` };
          }
          const sentence = `“${name}” never happened in ${instantText(view.end)}, so the run did not test this situation`;
          return violation({ name, kind: 'sometimes' }, sentence, view.end, last);
        },
      };
    },
  };
}

export interface EventuallyOptions extends StateCheckOptions {
  /** The time limit, counted from when the last fault heals. */
  readonly within: Duration;
}

export const EVENTUALLY_OPTIONS: OptionFields<EventuallyOptions> = {
  ...STATE_CHECK_OPTIONS,
  within: 'a duration such as "250ms"',
};

/**
 * Checks liveness: `predicate` becomes true within a time limit after the last fault heals. A string counts as false,
 * and explains the failure. The check is undecided if a fault never heals, unless that fault is marked `stays`.
 */
export function eventually(
  name: string,
  predicate: (view: RunView) => PredicateResult,
  options: EventuallyOptions,
): Check {
  checkOptions(options, EVENTUALLY_OPTIONS, 'eventually');
  const within = parseDuration(options.within, `${name}: within`);
  return {
    name,
    kind: 'eventually',
    recoveryTime: within,
    comparesNodes: true,
    promise: `eventually, within ${durationText(within)} after the faults: ${name}`,
    watches: watchedBy(name, options),
    begin(view): CheckRun {
      watchInputs(view, name, predicate);
      let met: Micros | undefined;
      let last: PredicateResult = false;
      let dueAt: Micros = -1;
      let isOverdue = false;
      const evaluate = (): void => {
        if (met !== undefined || isOverdue || view.expectsFaults?.() === true) return;
        const { now, healedAt } = view;
        if (healedAt === undefined || now < healedAt) return;
        if (now > Math.max(dueAt, healedAt + within)) {
          dueAt = resumedAt(view, healedAt) + within;
          isOverdue = now > dueAt;
          if (isOverdue) return;
        }
        last = predicate(view);
        if (isSatisfied(last, name)) met = view.now;
      };
      return {
        handled: evaluate,
        // Also evaluate when a fault heals, because the predicate may already be true and no further event may follow.
        disturbed: evaluate,
        finish(): Verdict {
          const check = { name, kind: 'eventually' } as const;
          if (view.healedAt === undefined) return neverHealed(check);
          const from = resumedAt(view, view.healedAt);
          const deadline = from + within;
          evaluate();
          if (met !== undefined && met <= deadline)
            return { check: name, kind: 'eventually', status: 'held', message: `at ${instantText(met)}` };
          if (view.end < deadline) return endedEarly(check, view.end, deadline);
          view.recordReads?.(name, predicate);
          const isPermanent = view.faults.some(({ fault }) => fault?.stays === true);
          const fault =
            view.healedAt === 0 ? 'the start' : `the last fault ${isPermanent ? 'began or healed' : 'healed'}`;
          const start = from > view.healedAt ? 'the streams resumed' : fault;
          const sentence = `“${name}” had not become true by ${instantText(deadline)}, ${durationText(within)} after ${start}`;
          return violation(check, sentence, deadline, last);
        },
      };
    },
  };
}
