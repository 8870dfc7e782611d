/** A run that drops its history forgets finished requests, and must still give the same ledger, verdicts and warnings. */
import { expect, test } from '@jest/globals';
import fc from 'fast-check';
import { crash, destroy, isolate, topologyOf, wipe } from '../../../sim/index.ts';
import { applicableChecks, designText, subsystems } from '../verdicts/design-arbitrary.ts';
import { runDesign, scenarioFrom } from '../verdicts/run-design.ts';

const SECONDS = 150;
const LEDGER_CHECKS = ['writes', 'messages', 'effects', 'payments'];

const faults = fc.array(
  fc.record({
    kind: fc.constantFrom(crash, crash, isolate, wipe, destroy),
    node: fc.noBias(fc.nat(1_000)),
    at: fc.noBias(fc.integer({ min: 2, max: SECONDS - 2 })),
    length: fc.constantFrom('100ms', '2s', '8s'),
  }),
  { maxLength: 2 },
);

/** Returns, for each generated design, whether its history was dropped, and the two reports that must be equal. */
export function forgettingTrials(designs, seed) {
  return fc
    .sample(fc.tuple(subsystems('a'), faults, fc.boolean()), { numRuns: designs, seed })
    .map(([system, chosen, isChecked]) => {
      const listed = applicableChecks([system]).filter((check) => isChecked && LEDGER_CHECKS.includes(check));
      const text = designText([system], { checks: ['latency', ...listed], seconds: SECONDS });
      const nodes = topologyOf(scenarioFrom(text), {}).nodes.filter(({ role }) => role !== 'client');
      const injected = chosen.map(({ kind, node, at, length }) =>
        kind({ node: nodes[node % nodes.length].id, at: `${at}s`, ...(kind === destroy ? {} : { for: length }) }),
      );
      const [kept, auto] = ['keep', 'auto'].map((history) => runDesign(text, { history, faults: injected }));
      const report = ({ ledger, verdicts, warnings }) => ({ text, injected, ledger, verdicts, warnings });
      return { isDropped: auto.tallies !== undefined, kept: report(kept), auto: report(auto) };
    });
}

export function testForgetting(designs) {
  test('generated designs give the same reports with and without their history @slow', () => {
    const trials = forgettingTrials(designs, 1);
    for (const { kept, auto } of trials) expect(auto).toEqual(kept);
    expect(trials.some(({ isDropped }) => isDropped)).toBe(true);
  });
}
