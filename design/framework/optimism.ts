/** The defaults that can make a design look better than the real system, and the fields that turn them off. */
import type { BalancerRetryOn, RetryOn } from '../../models/base/retry-on.ts';
import { field, isSet, valueOf, type Field } from '../core/field.ts';
import { oneOf } from '../core/value-types.ts';
import type { Component } from './component-type.ts';
import { groupSize } from './replication.ts';
import type { Site } from './site.ts';

/** An optimistic default of one component. It applies only while the design does not set `field`. */
export interface Optimism {
  readonly field: Field;
  /** The value that applies while the field is not set, if that is not the field's default. */
  readonly on?: string;
  /** The value that turns it off. */
  readonly off: string;
  /** Completes a sentence that starts with the name of the component. */
  readonly claim: string;
  /** Matches the titles of the checks from which it can hide a failure. */
  readonly checks: RegExp;
  /** The counter of the component that shows that it may have taken effect. */
  readonly counter: string;
}

export const SERVICE_CHECKS = /^(availability|error rate|latency|p\d+|recovery|metrics)\b/;

export const retryOnField = <More extends BalancerRetryOn = never>(
  description: string,
  ...more: readonly More[]
): Field<RetryOn | More> =>
  field('retry on', oneOf<RetryOn | More>('unreachable', 'rejections', 'read errors', ...more), description, {
    default: 'read errors',
  });

/** Like nginx, a proxy passes on the rejection of a rate limiter (HTTP 429), unless its `retry on` says otherwise. */
export function finalCodesOf(
  setting: Field<BalancerRetryOn>,
  proxy: Component,
  { components }: Site,
): { readonly finalCodes?: readonly string[] } {
  const isRetried = isSet(proxy, setting) && valueOf(proxy, setting) !== 'unreachable';
  const hasLimiter = [...components.values()].some(({ type }) => type.checks?.['rate limit'] !== undefined);
  return hasLimiter && !isRetried ? { finalCodes: ['rate-limited'] } : {};
}

/** Describes a proxy, which retries only on another backend. */
export function retriesFailures(
  setting: Field,
  counter: string,
  { calls }: Component,
  all: readonly Component[],
): Optimism | undefined {
  const callees = all.filter(({ name }) => calls.some(({ to }) => to === name));
  if (callees.reduce((backends, one) => backends + groupSize(one), 0) < 2) return undefined;
  return { field: setting, off: 'unreachable', claim: 'retries error responses', checks: SERVICE_CHECKS, counter };
}
