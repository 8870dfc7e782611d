/** Keeps a known problem of a default check, such as one route that loses data, from masking its other problems. */
import { defaultChecksIn } from '../../check/core/default-checks.ts';
import type { Scenario } from '../../run/scenario.ts';
import type { World } from '../../world/world.ts';
import { ANY_FAULT } from './fault-pattern.ts';
import { isAbout, type FindingIdentity } from './known-finding.ts';

/** Returns whether an entry applies to a run without any rerun that tests its faults. */
export const appliesAtOnce = ({ faults }: FindingIdentity, hasFaults: boolean): boolean =>
  faults === undefined || faults.join() === (hasFaults ? ANY_FAULT : '');

/** A check has one witness. In this form of the scenario, it is that of a new problem if the run has one. */
export const preferringNew = (scenario: Scenario, entries: () => readonly FindingIdentity[]): Scenario => ({
  ...scenario,
  build(context) {
    const built = scenario.build(context);
    for (const { search } of entries().length === 0 ? [] : defaultChecksIn(context.world as World))
      search.noveltyOf = (check, ways, hasFaults) => {
        const own = entries().filter((entry) => isAbout(entry, [check], ...ways));
        if (own.length === 0) return 'new';
        return own.some((entry) => appliesAtOnce(entry, hasFaults)) ? 'known' : 'depends on faults';
      };
    return built;
  },
});
