/** Interprets the results of the predicates of coverage and liveness checks. */
import { requireSynchronous } from '../../base/synchronous.ts';
import { instantText, type Micros } from '../../base/time.ts';
import { undecided } from '../../base/diagnostics/undecided.ts';
import type { Check, PredicateResult, RunView } from './check.ts';
import type { Verdict } from './verdict.ts';

type Named = Pick<Check, 'name' | 'kind'>;

/** A string or an object with a sentence explains a failure. Any other result counts by its truthiness. */
export function isSatisfied(result: PredicateResult, name: string): boolean {
  if (typeof result === 'boolean') return result;
  requireSynchronous(result, name);
  return Boolean(result) && typeof result !== 'string' && typeof result.sentence !== 'string';
}

/** Returns a violation whose message is `summary`, followed by the predicate's explanation if it gave one. */
export function violation({ name, kind }: Named, summary: string, at: Micros, result: PredicateResult): Verdict {
  const evidence = typeof result === 'object' ? result : undefined;
  const reason = typeof result === 'string' ? result : evidence?.sentence;
  const sentence = reason ? `${summary}: ${reason}` : summary;
  const witness = { ...evidence, sentence, at, operations: [] };
  return { check: name, kind, status: 'violated', message: sentence, witness };
}

/**
 * Returns the time from which a deadline counts if the faults heal at `healedAt`: a stream's backoff is part of its fault.
 * A check that holds without this time does not ask for it, so that the run need not be extended.
 */
export const resumedAt = (view: RunView, healedAt: Micros): Micros => view.resumedAfter?.(healedAt) ?? healedAt;

export const neverHealed = ({ name, kind }: Named): Verdict => ({
  check: name,
  kind,
  ...undecided('fault-never-heals', 'a fault never heals, so liveness is not required'),
});

export const endedEarly = ({ name, kind }: Named, end: Micros, deadline: Micros): Verdict => ({
  check: name,
  kind,
  ...undecided('run-too-short', `the run ended at ${instantText(end)}, before the deadline ${instantText(deadline)}`),
});
