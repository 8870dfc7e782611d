/** The diagnostics of actors and async nodes. */
import { ERROR, type DiagnosticRules } from './rule.ts';

export const OF_NODES = {
  'unhandled-failure': { severity: 'violation', check: 'no flow dies of an unhandled failure', kind: 'always' },
  'host-async': { severity: 'gap', check: 'every callback runs' },
  'host-random': { severity: 'gap', check: 'randomness follows the seed' },
  'host-time': { severity: 'gap', check: 'clocks follow virtual time' },
  'async-api': ERROR,
  'missing-yield': ERROR,
  'shared-state': ERROR,
  'unknown-transport': ERROR,
  'private-fields': ERROR,
} as const satisfies DiagnosticRules;
