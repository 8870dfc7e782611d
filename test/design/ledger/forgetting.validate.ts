/** A run that drops its history forgets finished requests, and must still give the same ledger, verdicts and warnings. */
import { expect, test } from '@jest/globals';
import { generateDesigns, textOf } from '../comparisons/designs.ts';
import { runDesign } from '../../support/run-design.ts';

/** Only a run with thousands of requests drops its history. */
const RATE = '300/s';

const DESIGNS = Number(process.env['ORRERY_DESIGNS'] ?? 20);

test('generated designs give the same reports with and without their history', () => {
  let dropped = 0;
  for (const design of generateDesigns(DESIGNS, 2)) {
    const users = { ...design.components.users, rate: RATE };
    const text = textOf({ ...design, components: { ...design.components, users } });
    const [kept, auto] = ['keep', 'auto'].map((history) => runDesign(text, { history, reruns: false }));
    const report = ({ ledger, verdicts, diagnostics }) => ({ text, ledger, verdicts, diagnostics });
    expect(report(auto)).toEqual(report(kept));
    if (auto.tallies !== undefined) dropped++;
  }
  expect(dropped).toBeGreaterThan(0);
});
