/** The audits of a design, other than its ledger. They report facts of the run, and apply no objective of their own. */
import type { Audit, RunView } from '../../sim/index.ts';
import type { Design } from '../core/design.ts';
import type { Topology } from '../framework/site.ts';
import type { RequestLedger } from '../ledger/request-ledger.ts';
import { deadDependencies } from './dead-dependencies.ts';
import type { Finder } from './finder.ts';
import { fifoLimits } from './fifo-limits.ts';
import { killedInstances, stuckReleases } from './instances.ts';
import { lateCompletions } from './late-completions.ts';
import { mergedMessages } from './merged-messages.ts';
import { overloads } from './overloads.ts';
import { overwrites } from './overwrites.ts';
import { stalenessMeter } from './staleness.ts';
import { wrongResults } from './wrong-results.ts';

const auditOf = (findersOf: (view: RunView) => readonly Finder[]): Audit => ({
  begin(view) {
    const finders = findersOf(view);
    return (verdicts) => ({ warnings: finders.flatMap((find) => find(verdicts)) });
  },
});

/** Says nothing if a check is violated, which is reason enough to look at the run. */
const unlessViolated =
  (...finders: readonly Finder[]): Finder =>
  (verdicts) =>
    verdicts.some(({ status }) => status === 'violated') ? [] : finders.flatMap((find) => find(verdicts));

/** Keeps the gaps that a longer run has too. */
const lasting =
  ({ steadyState }: RunView, ...finders: readonly Finder[]): Finder =>
  (verdicts) =>
    steadyState?.lasting(
      finders.flatMap((find) => find(verdicts)),
      verdicts,
    ) ?? [];

export function buildAudits(design: Design, topology: Topology, ledger: RequestLedger): readonly Audit[] {
  const ofWork = auditOf((view) => [
    unlessViolated(overwrites(design, topology, view)),
    mergedMessages(topology, view),
    wrongResults(design, topology, ledger, view),
  ]);
  const ofHealth = auditOf((view) => [
    unlessViolated(
      deadDependencies(design, topology, view),
      lateCompletions(design, topology, view),
      killedInstances(topology, view),
    ),
    lasting(view, overloads(topology, view), fifoLimits(topology, view), stuckReleases(topology, view)),
  ]);
  return [{ ...ofWork, followsWork: true }, ofHealth, stalenessMeter(topology)];
}
