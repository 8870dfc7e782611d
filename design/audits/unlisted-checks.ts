/** Finds wrong results that the ledger does not see, by repeating the run with the check that a design could have listed. */
import type { Design } from '../core/design.ts';
import type { Topology } from '../framework/site.ts';
import { missingTypes } from '../validation/check-problems.ts';
import type { Finder } from './finder.ts';

/** No design wants one of these violated. Stale reads are different: many designs accept them. */
const CHECKS: Readonly<Record<string, string>> = {
  windows: 'exactly once',
  pages: 'each row once',
  locks: 'mutual exclusion',
};

export function unlistedChecks({ checks }: Design, { components }: Topology): Finder {
  const all = [...components.values()];
  const missing = Object.entries(CHECKS).filter(
    ([check]) => !checks.some(({ name }) => name === check) && missingTypes(check, all).length === 0,
  );
  return (_verdicts, rerun) =>
    missing.flatMap(([name, target]) =>
      rerun({ [`checks.${name}`]: target })
        .filter(({ check, status }) => status === 'violated' && check.startsWith(name))
        .map(({ message }) => `the design does not list \`${name}: ${target}\`, which is violated: ${message}`),
    );
}
