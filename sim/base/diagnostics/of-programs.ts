/** The diagnostics of programs, their services and their experiments. */
import { ADVICE, type DiagnosticRules } from './rule.ts';

export const OF_PROGRAMS = {
  'default-check': ADVICE,
  'server-error': ADVICE,
  'partial-write': ADVICE,
  'lost-resource': ADVICE,
  'tolerated-difference': ADVICE,
  'unsupported-feature': ADVICE,
  'unknown-host': ADVICE,
  'missing-stub': ADVICE,
  'missing-response': ADVICE,
  'only-errors': ADVICE,
  'tls-required': ADVICE,
  'harmless-difference': ADVICE,
  'early-start': ADVICE,
  recording: ADVICE,
  'unknown-routes': ADVICE,
  substitute: ADVICE,
  'omitted-entry-steps': ADVICE,
  'varied-timing': ADVICE,
  'hanging-operation': ADVICE,
} as const satisfies DiagnosticRules;
