/** The diagnostics of YAML designs, and of their predictions. */
import { ADVICE, type DiagnosticRules } from './rule.ts';

const MAY_BE_INTENDED = { severity: 'advice', dependsOnIntent: true } as const;

export const OF_DESIGNS = {
  'lost-work': { severity: 'violation', check: 'no acknowledged work is lost', kind: 'always' },
  'repeated-work': { severity: 'violation', check: 'no effect happens twice', kind: 'always' },
  'wrong-result': { severity: 'violation', check: 'the results are correct', kind: 'always' },
  'stuck-work': { severity: 'gap', check: 'pending work gets done' },
  overload: { severity: 'gap', check: 'the load is sustained' },
  'short-run': { severity: 'gap', check: 'the run is long enough' },
  'product-limit': { severity: 'gap', check: 'the run stays within the limits of its products' },
  'ineffective-setting': { severity: 'gap', check: 'the setting takes effect', withholdsViolations: true },
  'ambiguous-value': { severity: 'gap', check: 'the value has one meaning', withholdsViolations: true },
  'unplaced-component': { severity: 'gap', check: 'the component has a location' },
  'reordered-work': MAY_BE_INTENDED,
  'half-done-work': MAY_BE_INTENDED,
  'killed-instance': MAY_BE_INTENDED,
  'dead-dependency': ADVICE,
  'hidden-miss': ADVICE,
  'late-completion': ADVICE,
  'misrouted-work': ADVICE,
  'distant-instances': ADVICE,
  'oversized-pools': ADVICE,
  saturated: ADVICE,
  'replay-disagrees': ADVICE,
  collapse: ADVICE,
  undetermined: ADVICE,
  faults: ADVICE,
} as const satisfies DiagnosticRules;
