import { copyOf } from '../../sim/index.ts';
import type { Counting } from './counting.ts';
import type { LimiterPolicy } from './policy.ts';

/**
 * Creates a counting method with a race condition: the gateway reads the count, decides, and writes it back. Concurrent
 * updates between the two steps are lost, whether they come from other gateways or from this one, so the limit is
 * exceeded by the number of racing requests. An admitted request takes two round trips, and a rejected one takes one.
 */
export const readThenWrite = <S>(policy: LimiterPolicy<S>): Counting => ({
  name: 'read-then-write',
  *decide({ key, cost }, store, timeout, ctx) {
    const { count, now } = yield* ctx.call(store, 'read', { key }, { timeout });
    const state = count === undefined ? policy.init(now) : (copyOf(count) as S);
    const admission = policy.admit(state, now, cost);
    if (admission.admitted) yield* ctx.call(store, 'write', { key, count: state }, { timeout });
    return { ...admission, limit: policy.limit };
  },
});
