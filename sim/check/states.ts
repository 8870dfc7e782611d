/**
 * Properties of states: `always` (safety), `sometimes` (a run in which it never happens proves nothing), `eventually`
 * (liveness: within a bound after the last fault has healed).
 *
 * They are evaluated whenever an event has been handled on a node that they watch: between two such instants the states that they
 * read cannot change. `eventually` also looks when its time begins, as the last fault heals.
 */
import { atOnce } from '../base/synchronous.ts';
import { ConfigError } from '../base/errors.ts';
import { checkOptions, type OptionFields } from '../base/options.ts';
import { durationText, instantText, parseDuration, type Duration, type Micros } from '../base/time.ts';
import type { Answer, Check, CheckRun, RunView } from './core/check.ts';
import { nodesOfRoles } from './core/roles.ts';
import type { Verdict, Witness } from './core/verdict.ts';

export interface StateCheckOptions {
  /** Watch the nodes of these roles only. Default: all nodes. */
  readonly roles?: readonly string[];
}

const STATE_CHECK_OPTIONS: OptionFields<StateCheckOptions> = { roles: true };

const watchedBy =
  (name: string, { roles }: StateCheckOptions) =>
  (view: RunView): readonly string[] =>
    nodesOfRoles(view, roles, `${name}: roles`).map(({ id }) => id);

const witnessOf = (answer: Answer, name: string, at: Micros): Witness => {
  if (typeof answer === 'object') {
    if (typeof answer?.sentence !== 'string')
      throw new ConfigError(
        `the check “${name}”`,
        answer,
        'true, or why not: a sentence, or an object with a sentence',
      );
    return { ...answer, at, operations: [] };
  }
  return {
    sentence: typeof answer === 'string' ? answer : `${name} does not hold at ${instantText(at)}`,
    at,
    operations: [],
  };
};

/** `predicate` holds in every state of the run. A string (or a sentence with facts) instead of true says what is wrong. */
export function always(name: string, predicate: (view: RunView) => Answer, options: StateCheckOptions = {}): Check {
  checkOptions(options, STATE_CHECK_OPTIONS, 'always');
  return {
    name,
    kind: 'always',
    promise: `always: ${name}`,
    watches: watchedBy(name, options),
    begin(view): CheckRun {
      let witness: Witness | undefined;
      let evaluations = 0;
      const evaluate = (): void => {
        if (witness !== undefined) return;
        evaluations++;
        const answer = atOnce(predicate(view), name);
        if (answer !== true) witness = witnessOf(answer, name, view.now);
      };
      return {
        handled: evaluate,
        finish(): Verdict {
          if (evaluations === 0) evaluate();
          if (witness === undefined) {
            return { check: name, kind: 'always', status: 'held', message: `held in ${evaluations} states` };
          }
          return { check: name, kind: 'always', status: 'violated', message: witness.sentence, witness };
        },
      };
    },
  };
}

/** `predicate` is true at least once in the run. */
export function sometimes(name: string, predicate: (view: RunView) => boolean, options: StateCheckOptions = {}): Check {
  checkOptions(options, STATE_CHECK_OPTIONS, 'sometimes');
  return {
    name,
    kind: 'sometimes',
    promise: `sometimes: ${name}`,
    watches: watchedBy(name, options),
    begin(view): CheckRun {
      let first: Micros | undefined;
      return {
        handled(): void {
          if (first === undefined && atOnce(predicate(view), name)) first = view.now;
        },
        finish(): Verdict {
          if (first === undefined && atOnce(predicate(view), name)) first = view.now;
          if (first !== undefined) {
            return { check: name, kind: 'sometimes', status: 'held', message: `first at ${instantText(first)}` };
          }
          const sentence = `${name} never happened in ${instantText(view.end)}: the run shows nothing about what follows from it`;
          return {
            check: name,
            kind: 'sometimes',
            status: 'violated',
            message: sentence,
            witness: { sentence, at: view.end, operations: [] },
          };
        },
      };
    },
  };
}

export interface EventuallyOptions extends StateCheckOptions {
  /** How long after the last fault has healed. */
  readonly within: Duration;
}

const EVENTUALLY_OPTIONS: OptionFields<EventuallyOptions> = {
  ...STATE_CHECK_OPTIONS,
  within: 'a duration such as "250ms"',
};

/** `predicate` is true at some instant from when the last fault has healed to a bound after it. Undecided when a fault never heals. */
export function eventually(name: string, predicate: (view: RunView) => boolean, options: EventuallyOptions): Check {
  checkOptions(options, EVENTUALLY_OPTIONS, 'eventually');
  const within = parseDuration(options.within, `${name}: within`);
  return {
    name,
    kind: 'eventually',
    promise: `eventually, within ${durationText(within)} after the faults: ${name}`,
    watches: watchedBy(name, options),
    begin(view): CheckRun {
      let met: Micros | undefined;
      const deadline = view.healedAt === undefined ? undefined : view.healedAt + within;
      const evaluate = (): void => {
        if (met !== undefined || deadline === undefined || view.now < (view.healedAt ?? 0) || view.now > deadline)
          return;
        if (atOnce(predicate(view), name)) met = view.now;
      };
      return {
        handled: evaluate,
        // What has come true before the last fault heals, and stays, needs no event after it.
        disturbed: evaluate,
        finish(): Verdict {
          const base = { check: name, kind: 'eventually' } as const;
          if (deadline === undefined)
            return { ...base, status: 'undecided', message: 'a fault never heals: nothing is owed' };
          evaluate();
          if (met !== undefined) return { ...base, status: 'held', message: `at ${instantText(met)}` };
          if (view.end < deadline) {
            return {
              ...base,
              status: 'undecided',
              message: `the run ended at ${instantText(view.end)}, before the deadline ${instantText(deadline)}`,
            };
          }
          const sentence = `${name} had not come true by ${instantText(deadline)}, ${durationText(within)} after the last fault healed`;
          return {
            ...base,
            status: 'violated',
            message: sentence,
            witness: { sentence, at: deadline, operations: [] },
          };
        },
      };
    },
  };
}
