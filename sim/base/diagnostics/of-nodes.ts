/** The diagnostics of actors and async nodes. */
import { ADVICE, type DiagnosticRules } from './rule.ts';

export const OF_NODES = {
  'unhandled-failure': ADVICE,
  'unknown-transport': ADVICE,
  'shared-payload': ADVICE,
  'shared-state': ADVICE,
  'private-fields': ADVICE,
  'missing-yield': ADVICE,
  'host-async': ADVICE,
  'host-random': ADVICE,
  'host-time': ADVICE,
  'async-api': ADVICE,
} as const satisfies DiagnosticRules;
