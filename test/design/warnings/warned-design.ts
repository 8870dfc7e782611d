/** Builds small designs, and returns the codes and subjects of what the default checks and audits notice. */
import { noticedIn, runDesign } from '../../support/short-timers.ts';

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

export const warningsOf = (text) => noticedIn(runDesign(text)).map(({ code, subject }) => `${code} ${subject}`);
