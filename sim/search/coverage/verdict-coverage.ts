/** Counts the verdicts of one schedule by check, and by the targets of its faults. */
import { byName } from '../../base/by-name.ts';
import { conditionsOf } from '../../base/run-seed.ts';
import type { NemesisNode } from '../../faults/nemesis/topology.ts';
import { faultTargets } from '../trials/fault-places.ts';
import { failuresOf, isProgress, undecidedIn, type Attempt, type Trial } from '../trials/trial.ts';
import type { Coverage } from './coverage.ts';
import type { Counts } from './merge.ts';

/** What the counts need to know of a search. `objectives` are the names of its SLOs. */
export interface Searched {
  readonly nemesis: { readonly topology: { readonly nodes: readonly NemesisNode[] } };
  readonly objectives: readonly string[];
}

export function verdictCoverage(
  { seed, faults }: Trial,
  attempt: Attempt,
  { nemesis, objectives }: Searched,
  safetyOnly: boolean,
): Pick<Coverage, 'verdicts' | 'targets'> {
  const { result } = attempt;
  const verdicts = byName<Counts<'held' | 'violated'>>();
  const evaluated =
    result?.verdicts.filter(({ kind }) => kind !== 'sometimes' && !(safetyOnly && isProgress(kind))) ?? [];
  for (const { check, status } of evaluated) verdicts[check] = { held: Number(status === 'held'), violated: 0 };
  const failures = failuresOf(attempt, safetyOnly);
  for (const check of failures) verdicts[check] = { held: 0, violated: 1 };
  // A storm does not show that an SLO holds under its faults.
  const isComplete = evaluated.length > 0 && !(objectives.length > 0 && conditionsOf(seed).isStorm);
  const hasHeld = isComplete && failures.length + undecidedIn(attempt, safetyOnly).length === 0;
  const counts = { runs: 1, held: Number(hasHeld), failed: Number(failures.length > 0) };
  const idle = new Set(result?.faults.filter(({ effects }) => effects === 0).map(({ id }) => id));
  const effective = faults.filter(({ id }) => !idle.has(id));
  const targets = byName<Record<string, typeof counts>>();
  for (const { component, family } of faultTargets(effective, nemesis.topology.nodes))
    (targets[component] ??= {})[family] = counts;
  return { verdicts, targets };
}
