/** Builds small designs, and returns the codes and subjects of the warnings of those that violate no check. */
import { expect } from '@jest/globals';
import { runDesign } from '../../support/run-design.ts';

export const design = (
  components,
  { faults = '', checks = 'availability: 90%', users = 'reads: 0%', seconds = 10 } = {},
) => `question: q
duration: ${seconds}s
components:
  users: { type: clients, rate: 20/s, ${users}, calls: api }
  ${components.join('\n  ')}
faults: [${faults}]
checks: { ${checks} }`;

export function warningsOf(text) {
  const { verdicts, diagnostics } = runDesign(text);
  expect(verdicts.filter(({ status }) => status === 'violated')).toEqual([]);
  return diagnostics.map(({ code, subject }) => `${code} ${subject}`);
}
