/** Verdicts for checks that had nothing to evaluate. Such a check is undecided and never counts as held. */
import { typeAndScope } from '../../base/check-type.ts';
import { hint } from '../../base/nearest.ts';
import { unevaluated, type UndecidedCode } from '../../base/diagnostics/undecided.ts';
import type { Operation } from '../../history/operation.ts';
import type { Verdict } from './verdict.ts';

/** Returns an undecided verdict for a check to which nothing in the run was relevant. `why` states what was missing. */
export const notEvaluated = (
  { name, kind }: { name: string; kind: Verdict['kind'] },
  why: string,
  reason?: UndecidedCode,
): Verdict => ({ check: name, kind, ...unevaluated(why, reason) });

/**
 * Changes `held` to `undecided` if the run ended before the faults with the ids in `late` started. Violations and
 * `sometimes` checks are unchanged.
 */
export function undecidedIfFaultsMissed(verdicts: readonly Verdict[], late: readonly string[]): readonly Verdict[] {
  if (late.length === 0) return verdicts;
  const why = `${listed(late, 'and')} would have started after the end of the run`;
  return verdicts.map((verdict) =>
    verdict.kind === 'sometimes'
      ? verdict
      : undecidedIfHeld(verdict, 'fault-missed', `${why}; until then: ${verdict.message}`),
  );
}

/** Changes `held` to `undecided`, with this message. Other verdicts are unchanged. */
export function undecidedIfHeld(verdict: Verdict, reason: UndecidedCode, message: string): Verdict {
  if (verdict.status !== 'held') return verdict;
  const { scopes: _scopes, measured: _measured, components: _components, ...rest } = verdict;
  return { ...rest, status: 'undecided', unjudged: true, reason, message };
}

const listed = (names: readonly string[], last: string): string =>
  names.length < 2 ? names.join('') : `${names.slice(0, -1).join(', ')} ${last} ${names.at(-1)}`;

const MAX_NAMES = 6;

/**
 * Explains that none of the `wanted` operations succeeded. It lists the operations that clients did invoke, so that a
 * mismatched name is obvious.
 */
export function noneSucceeded(wanted: readonly string[], operations: readonly Operation[]): string {
  const counts = new Map<string, number>();
  for (const { f } of operations) counts.set(f, (counts.get(f) ?? 0) + 1);
  const none = `no ${listed(wanted, 'or')} succeeded`;
  if (counts.size === 0) return `${none}; clients invoked no operations`;
  const names = [...counts.keys()];
  const done = names.slice(0, MAX_NAMES).map((name) => `${counts.get(name)} ${name}`);
  if (names.length > MAX_NAMES) done.push(`${names.length - MAX_NAMES} other kinds`);
  const near = names.map((name) => (wanted.includes(name) ? '' : hint(name, wanted))).find((text) => text !== '');
  return `${none}; clients invoked ${listed(done, 'and')}${near ?? ''}`;
}

/** Replaces a verdict, whatever it was, by one that says why the check was not evaluated. */
export function withheld(verdict: Verdict, why: string, reason: UndecidedCode): Verdict {
  const { check, id = check, kind } = verdict;
  return { check, id, kind, ...typeAndScope(verdict), ...unevaluated(why, reason) };
}

/** Adds the type, the scope and the reason that the check has not stated. */
export function withDefaultFields(verdict: Verdict): Verdict {
  const { status, unjudged, reason = unjudged === true ? 'nothing-to-evaluate' : 'inconclusive' } = verdict;
  return { ...verdict, ...typeAndScope(verdict), ...(status === 'undecided' && { reason }) };
}

/** Returns the verdict on a precondition of the run, such as `api starts`. */
export function unmetPrecondition(scope: string, type: string, reason: UndecidedCode, message: string): Verdict {
  const check = `${scope} ${type}`;
  return { check, id: check, kind: 'always', type, scope, status: 'undecided', reason, message };
}
