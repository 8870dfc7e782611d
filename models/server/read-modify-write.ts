/** A call that reads the key of a write before it writes. Written values are unique, so a value serves as its version. */
import { reject, type Context, type Flow, type Micros, type Waitable } from '../../sim/index.ts';
import {
  asRead,
  CONFLICT,
  isDeclined,
  UNKNOWN_VALUE,
  type ComponentRequest,
  type ComponentResponse,
} from '../base/component-request.ts';
import type { Attempt, CallScope } from '../resilience/policy.ts';
import type { TargetedCall } from '../resilience/targeted-call.ts';
import type { DownstreamCall } from './call-options.ts';

/** Returns whether the read and the write are one attempt, on one connection to the primary. */
export const isTransaction = ({ update }: DownstreamCall): boolean => update === 'lock' || update === 'snapshot';

/** Returns the attempt of a transaction. The call's timeout covers both statements, and is also the lease of the lock. */
export function transactionOf(
  { update }: DownstreamCall,
  target: TargetedCall,
  send: (scope: CallScope, to: TargetedCall) => Flow<unknown>,
  ctx: Pick<Context, 'clock'>,
): Attempt<unknown> {
  const request = target.payload as ComponentRequest;
  return function* attempt(outer) {
    const now = ctx.clock.monotonic;
    const scope = { ...outer, expires: Math.min(outer.expires, now + target.timeout) };
    const read = {
      ...asRead(request),
      servedBy: 'primary',
      ...(update === 'lock' && { lockFor: scope.expires - now }),
    };
    const { value: previous = null, lock } = (yield* send(scope, { ...target, payload: read })) as ComponentResponse;
    const write = { ...request, previous, ifUnchanged: true, ...(lock !== undefined && { lock }) };
    return yield* send(scope, { ...target, payload: write });
  };
}

/**
 * Reads and writes in two calls, each with its own retries, so the read can come from a cache or a replica. After a
 * conflict it starts again, without the cache. `send` must return a conflict as a declined response. The counter
 * `retry.conflicts` has the calls that a conflict repeats.
 */
export function* updateInTwoCalls(
  { update, conflictRetry, expects = [] }: DownstreamCall,
  request: ComponentRequest,
  send: (payload: ComponentRequest, usesCache: boolean) => Waitable<unknown>,
  ctx: Pick<Context, 'sleep' | 'random' | 'count'>,
): Flow<unknown> {
  let delay: Micros = 0;
  for (let attempt = 1; ; attempt++) {
    const call: typeof send = (payload, usesCache) => {
      if (attempt > 1) ctx.count('retry.conflicts');
      return send(payload, usesCache);
    };
    let read = (yield* call(asRead(request), attempt === 1)) as ComponentResponse;
    // A cache with a hit rate does not know every value for which it has a hit.
    if (read.value === UNKNOWN_VALUE) read = (yield* call(asRead(request), false)) as ComponentResponse;
    const write = { ...request, previous: read.value ?? null };
    if (update !== 'version') return yield* call(write, true);
    const response = yield* call({ ...write, ifUnchanged: true }, true);
    if (!isDeclined(response) || expects.includes(CONFLICT)) return response;
    if (conflictRetry === undefined || attempt >= conflictRetry.attempts)
      throw reject(CONFLICT, `${request.key} has changed since it was read`);
    delay = conflictRetry.delay(attempt, delay, ctx.random);
    yield* ctx.sleep(delay);
  }
}
