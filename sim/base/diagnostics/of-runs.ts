/** The diagnostics of any run or search. */
import { ADVICE, type DiagnosticRules } from './rule.ts';

export const OF_RUNS = {
  'no-checks': ADVICE,
  'constant-check': ADVICE,
  'no-successful-call': ADVICE,
  'never-reached': ADVICE,
  'fault-without-effect': ADVICE,
  'skipped-check': ADVICE,
  'other-violation': ADVICE,
  'unrepeatable-schedule': ADVICE,
  'recovery-not-evaluated': ADVICE,
  'late-recovery': ADVICE,
  'no-traffic': ADVICE,
  'not-analysed': ADVICE,
  'old-repro': ADVICE,
  custom: ADVICE,
} as const satisfies DiagnosticRules;
