/** Evaluates the guarantees that every design wants and the ledger does not see, if the design has not listed them. */
import { warning } from '../../sim/base/warning.ts';
import type { RunView } from '../../sim/index.ts';
import { buildChecks } from '../build/checks.ts';
import type { Design } from '../core/design.ts';
import type { Topology } from '../framework/site.ts';
import type { RequestLedger } from '../ledger/request-ledger.ts';
import { missingTypes } from '../validation/check-problems.ts';
import type { Finder } from './finder.ts';

const GUARANTEES = [
  { name: 'windows', value: 'exactly once', harm: 'events were not counted exactly once in their windows' },
  { name: 'pages', value: 'each row once', harm: 'a listing skipped or repeated rows' },
  { name: 'locks', value: 'mutual exclusion', harm: 'a former lock holder wrote after a later one' },
];

export function wrongResults(design: Design, topology: Topology, ledger: RequestLedger, view: RunView): Finder {
  const all = [...topology.components.values()];
  const watched = GUARANTEES.filter(
    ({ name }) => !design.checks.some((one) => one.name === name) && missingTypes(name, all).length === 0,
  ).flatMap((one) =>
    buildChecks({ ...design, checks: [one] }, topology, ledger).map((check) => ({ ...one, run: check.begin(view) })),
  );
  return () =>
    watched.flatMap(({ name, value, harm, run }) => {
      const { status, components: [subject = name] = [] } = run.finish();
      const message = `at ${subject}, ${harm}; add the check \`${name}: ${value}\` to see why`;
      return status === 'violated' ? warning('wrong-result', subject, message) : [];
    });
}
