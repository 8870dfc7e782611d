/** The limit of 0 requests: nothing ever passes, however the others are counted. */
import { NEVER } from '../../sim/index.ts';
import type { LimiterPolicy } from './policy.ts';

export const refuseAll: LimiterPolicy<unknown> = {
  name: 'refuse-all',
  limit: 0,
  memory: 0,
  init: () => ({}),
  admit: () => ({ admitted: false, remaining: 0, retryAfter: NEVER, delay: 0, resetAfter: 0 }),
  idle: () => true,
};
