/** The policy for a limit of 0, which rejects every request, whichever algorithm the other rules use. */
import { NEVER } from '../../sim/index.ts';
import type { LimiterPolicy } from './policy.ts';

export const rejectAll: LimiterPolicy<unknown> = {
  name: 'refuse-all',
  limit: 0,
  memory: 0,
  init: () => ({}),
  admit: () => ({ admitted: false, remaining: 0, retryAfter: NEVER, delay: 0, resetAfter: 0 }),
  idle: () => true,
};
