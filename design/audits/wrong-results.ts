/** Evaluates the guarantees that every design wants and the ledger does not see, if the design has not listed them. */
import { diagnostic } from '../../sim/base/diagnostics/diagnostic.ts';
import type { RunView } from '../../sim/index.ts';
import { buildChecks } from '../build/checks.ts';
import type { Design } from '../core/design.ts';
import type { Topology } from '../framework/site.ts';
import type { RequestLedger } from '../ledger/request-ledger.ts';
import { missingTypes } from '../validation/check-problems.ts';
import type { Finder } from './finder.ts';

const GUARANTEES = [
  { name: 'windows', value: 'exactly once' },
  { name: 'pages', value: 'each row once' },
  { name: 'locks', value: 'mutual exclusion' },
];

export function wrongResults(design: Design, topology: Topology, ledger: RequestLedger, view: RunView): Finder {
  const all = [...topology.components.values()];
  const watched = GUARANTEES.filter(
    ({ name }) => !design.checks.some((one) => one.name === name) && missingTypes(name, all).length === 0,
  ).flatMap((one) =>
    buildChecks({ ...design, checks: [one] }, topology, ledger).map((check) => ({
      name: one.name,
      run: check.begin(view),
    })),
  );
  return () =>
    watched.flatMap(({ name, run }) => {
      const { status, witness, components: [subject = name] = [] } = run.finish();
      if (status !== 'violated' || witness === undefined) return [];
      const { sentence, ...evidence } = witness;
      return diagnostic('wrong-result', subject, sentence, { evidence });
    });
}
