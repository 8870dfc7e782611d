/** Reads the gaps of a run from its verdicts. */
import { ruleOf } from '../../sim/base/diagnostics/diagnostic.ts';

export const gapsOf = ({ verdicts }) =>
  verdicts
    .filter(({ reason }) => ruleOf(reason ?? '').severity === 'gap')
    .map(({ reason, scope, message }) => ({ code: reason, subject: scope, message }));
