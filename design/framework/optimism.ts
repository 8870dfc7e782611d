/** The defaults that can make a design look better than the real system, and the fields that turn them off. */
import type { Actor } from '../../sim/index.ts';
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import type { BalancerRetryOn, RetryOn } from '../../models/base/retry-on.ts';
import { withoutDeduplication } from '../../models/storage/without-deduplication.ts';
import { field, isSet, valueOf, type Field } from '../core/field.ts';
import { oneOf, yesOrNo } from '../core/value-types.ts';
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
  /** The counter of the component that shows that it may have taken effect. Without one, a repeated idempotency key does. */
  readonly counter?: string;
}

export const EFFECT_CHECKS = /^(effects|payments)\b/;
export const SERVICE_CHECKS = /^(availability|error rate|latency|p\d+|recovery|metrics)\b/;

export const deduplicationField = (description: string): Field<boolean> =>
  field('deduplication', yesOrNo, description, { default: 'yes' });

export const deduplicates = (setting: Field, checks: RegExp, off = 'no'): Optimism => ({
  field: setting,
  off,
  claim: 'deduplicates requests',
  checks,
});

export const STORE_DEDUPLICATION = deduplicationField(
  'Whether a write is ignored if its idempotency key has been seen. With `no`, a retry is applied again, and can overwrite a later write.',
);

/** Components that write to one store for the same request stand for different writes, so their repeats are not retries. */
export function storeOptimism({ name }: Component, all: readonly Component[]): Optimism | undefined {
  const writers = all.filter(({ calls }) => calls.some(({ to }) => to === name));
  return writers.length === 1 ? deduplicates(STORE_DEDUPLICATION, /^reads\b/) : undefined;
}

/** Tells the checks of a store how it treats retries. */
export const retryHandlingOf = ({ component }: { readonly component: Component }): { readonly appliesRetries?: true } =>
  valueOf(component, STORE_DEDUPLICATION) ? {} : { appliesRetries: true };

/** Applies the component's `deduplication` field to an actor that deduplicates by itself. */
export function withDeduplication(actor: object, component: Component, site: Site): Actor<unknown, ComponentProtocol> {
  const own = actor as Actor<unknown, ComponentProtocol>;
  return valueOf(component, STORE_DEDUPLICATION) ? own : site.use({ withoutDeduplication }).withoutDeduplication(own);
}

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
