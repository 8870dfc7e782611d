/** The diagnostics of any run or search. */
import { ADVICE, type DiagnosticRules } from './rule.ts';

export const OF_RUNS = {
  'other-violation': { severity: 'violation', check: 'no other check is violated', kind: 'always' },
  'no-checks': { severity: 'gap', check: 'the scenario has a check' },
  'missing-field': { severity: 'gap' },
  'constant-check': { severity: 'gap', check: 'the inputs of a check change' },
  'no-successful-call': { severity: 'gap', check: 'a call gets a response' },
  'never-reached': { severity: 'gap', check: 'the situation is reached' },
  'fault-missed': { severity: 'gap', check: 'the fault has an effect' },
  'skipped-check': { severity: 'gap', check: 'the check is evaluated' },
  'recovery-not-evaluated': { severity: 'gap', check: 'recovery is evaluated' },
  unrecovered: { severity: 'gap', check: 'goodput returns under a lasting fault' },
  'unrepeatable-schedule': { severity: 'gap', check: 'the run can be repeated' },
  'fault-without-effect': ADVICE,
  'late-recovery': ADVICE,
  'no-traffic': ADVICE,
  'not-analysed': ADVICE,
  'old-repro': ADVICE,
  'untested-so-far': ADVICE,
  custom: ADVICE,
} as const satisfies DiagnosticRules;
