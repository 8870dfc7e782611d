/** Keeps a known problem of a default check, such as one route that loses data, from masking its other problems. */
import { defaultChecksIn } from '../../check/core/default-checks.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { World } from '../../world/world.ts';
import { ANY_FAULT } from './fault-pattern.ts';
import { isAbout, type FindingIdentity } from './known-finding.ts';

/** Returns the position of the entry that accepts a violation whichever faults its run has, or -1. */
export const broadEntry = (
  entries: readonly FindingIdentity[],
  check: string,
  way: string,
  hasFaults: boolean,
): number =>
  entries.findIndex(
    (entry) =>
      (entry.faults === undefined || (hasFaults && entry.faults.join() === ANY_FAULT)) && isAbout(entry, [check], way),
  );

/** A check has one witness. In this form of the scenario, it is that of a new problem if the run has one. */
export const preferringNew = (scenario: Scenario, entries: () => readonly FindingIdentity[]): Scenario => ({
  ...scenario,
  build(context) {
    const built = scenario.build(context);
    for (const { search } of entries().length === 0 ? [] : defaultChecksIn(context.world as World))
      search.isKnown = (check, way, hasFaults) => broadEntry(entries(), check, way, hasFaults) >= 0;
    return built;
  },
});
