/** Warns about failures that the checks of a design cannot see. */
import type { Audit } from '../../sim/index.ts';
import type { Design } from '../core/design.ts';
import type { Topology } from '../framework/site.ts';
import { brokenRequests } from './broken-requests.ts';
import { deadSources } from './dead-sources.ts';
import { failingOptionalCalls } from './failing-optional-calls.ts';
import { hiddenOutage } from './hidden-outage.ts';
import { lostSessions } from './lost-sessions.ts';
import { mergedMessages } from './merged-messages.ts';
import { regressions } from './regressions.ts';
import { staleReads } from './stale-reads.ts';
import { unlistedChecks } from './unlisted-checks.ts';
import { unsafeRetries } from './unsafe-retries.ts';

/** It says nothing if a check is violated, which is reason enough to look at the run. */
export const hiddenFailures = (design: Design, topology: Topology): Audit => ({
  begin(view) {
    const finders = [
      deadSources(topology, view),
      failingOptionalCalls(topology, view),
      brokenRequests(design, view),
      hiddenOutage(design, view),
      regressions(topology, view),
      lostSessions(view),
      staleReads(design, topology, view),
      mergedMessages(topology, view),
      unsafeRetries(topology),
      unlistedChecks(design, topology),
    ];
    return (verdicts, rerun) =>
      verdicts.some(({ status }) => status === 'violated')
        ? {}
        : { warnings: [...new Set(finders.flatMap((find) => find(verdicts, rerun)))] };
  },
});
