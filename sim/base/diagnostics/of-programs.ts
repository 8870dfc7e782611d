/** The diagnostics of programs, their services and their experiments, and of the operations and pages of async nodes. */
import { ADVICE, type DiagnosticRules } from './rule.ts';

export const OF_PROGRAMS = {
  'page-error': { severity: 'violation', check: 'no page has an uncaught error', kind: 'always' },
  // These have checks of their own. The codes name their problems in `intended` and in orrery.known.yaml.
  'default-check': { severity: 'violation', check: 'the default checks hold', kind: 'always' },
  'server-error': { severity: 'violation', check: 'no server error without a fault', kind: 'always' },
  'lost-resource': { severity: 'violation', check: 'created resources can be read', kind: 'eventually' },
  'tolerated-difference': { severity: 'violation', check: 'experiments show no difference', kind: 'always' },
  'hanging-operation': { severity: 'violation', check: 'no operation waits forever', kind: 'eventually' },

  'unsupported-feature': { severity: 'gap', check: 'the program needs only simulated features' },
  'unknown-host': { severity: 'gap', check: 'every host has a machine' },
  'missing-stub': { severity: 'gap', check: 'every outside API has a stub' },
  'missing-response': { severity: 'gap', check: 'the stub has a response for every request' },
  // A fault can cause these two.
  'only-errors': { severity: 'gap', check: 'the service completes a request', dependsOnSchedule: true },
  'tls-required': { severity: 'gap', check: 'the client connects without TLS', dependsOnSchedule: true },

  'harmless-difference': ADVICE,
  'early-start': ADVICE,
  recording: ADVICE,
  'unknown-routes': ADVICE,
  substitute: ADVICE,
  'omitted-entry-steps': ADVICE,
} as const satisfies DiagnosticRules;

/** Returns whether a code says that a run of programs has differed from the real system. */
export const isGapOfPrograms = (code = ''): boolean =>
  code === 'simulation-gap' || (OF_PROGRAMS as DiagnosticRules)[code]?.severity === 'gap';
