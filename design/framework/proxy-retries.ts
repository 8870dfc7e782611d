/** The failures after which a load balancer or a CDN tries another backend. */
import { RETRY_NAMES, RetryRules, type RetryCauses, type RetryName, type RetryOn } from '../../models/base/retry-on.ts';
import type { Values } from '../core/design.ts';
import { field, valueOf, type Field } from '../core/field.ts';
import { record } from '../core/record-types.ts';
import { findTerm, namesOf, term } from '../core/terms.ts';
import { normalise, oneOf, type ValueType } from '../core/value-types.ts';
import type { Component } from './component-type.ts';
import type { Site } from './site.ts';

const requests = oneOf('all', term('reads', { synonyms: ['idempotent'] }), 'none');

const cause = (name: string, key: keyof RetryCauses, description: string): Field =>
  field(name, requests, description, { absent: 'none', key, keywords: {} });

const CONNECT = cause(
  'no connection',
  'connect',
  'The requests that are retried if the backend refuses the connection, misses the `connect timeout` or is not ready.',
);
const REJECTION = cause('rejection', 'rejection', 'Those that are retried if it sheds them or limits their rate.');
const CAUSES: readonly Field[] = [
  CONNECT,
  cause('reset', 'reset', 'Those that are retried if the connection breaks. A write can then take effect twice.'),
  cause('timeout', 'timeout', 'Those that are retried after the `timeout`. A write can then take effect twice.'),
  REJECTION,
  cause(
    'error response',
    'error',
    'Those that are retried after an `error rate`, or a timeout behind the backend. The errors of a `bad version` never are.',
  ),
];

/** The key of the names of settings among the causes. No field has it. */
const NAMES = 'names';

const named = oneOf(...RETRY_NAMES);

/** One name stays a string, because the hash of a design that stored repros record depends on that. */
const parseName = (given: unknown): Values | undefined => named.parse(given) as Values | undefined;

/** In a list, a cause covers the requests that are safe to repeat after it. */
function parseList(given: unknown): Values | undefined {
  const entries = [given].flat();
  const names = entries.flatMap((one) => named.parse(one) ?? []);
  const causes = entries.flatMap((one) => findTerm(CAUSES, normalise(one)) ?? []);
  if (entries.length === 0 || names.length + causes.length < entries.length) return undefined;
  const covered = causes.map((one) => [one.key, one === CONNECT || one === REJECTION ? 'all' : 'reads']);
  return { ...(names.length > 0 && { [NAMES]: names }), ...Object.fromEntries(covered) };
}

const entry = { enum: [...RETRY_NAMES, ...namesOf(CAUSES)] };

const list: ValueType<Values> = {
  expected: `${named.expected}, a cause, or a list of these`,
  schema: { anyOf: [entry, { type: 'array', items: entry, minItems: 1 }] },
  parse: (given) => parseName(given) ?? parseList(given),
};

export const BALANCER_RETRY_ON = field(
  'retry on',
  record(CAUSES, list),
  'The failures that are retried. In a list, `no connection` and `rejection` cover all requests, and the other causes reads. `timeouts` is `[no connection, reset, timeout]`, and `write timeouts` extends that to writes. `unreachable` is `no connection`, `rejections` adds those, and `read errors` and `errors` add the `error rate` of reads or of all requests.',
  { default: 'timeouts', source: 'nginx: proxy_next_upstream' },
);

/** Returns the model option of a load balancer. */
export function retryOnOf(balancer: Component): RetryOn {
  const given: Values | RetryName = valueOf(balancer, BALANCER_RETRY_ON) as Values | RetryName;
  if (typeof given === 'string') return given;
  const { [NAMES]: names = [], ...causes } = given;
  const all = [...(names as readonly RetryName[]), ...(Object.keys(causes).length > 0 ? [causes] : [])];
  return all.length === 1 ? (all[0] as RetryOn) : all;
}

/** Like nginx, a proxy passes on the rejection of a rate limiter (HTTP 429), unless it retries rejections. */
export function finalCodesOf(retryOn: RetryOn, { components }: Site): { readonly finalCodes?: readonly string[] } {
  const hasLimiter = [...components.values()].some(({ type }) => type.checks?.['rate limit'] !== undefined);
  return hasLimiter && !new RetryRules(retryOn, 'retry on').coversRejections ? { finalCodes: ['rate-limited'] } : {};
}
