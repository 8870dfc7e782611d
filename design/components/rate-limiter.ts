/** The `rate limiter` component. */
import { s } from '../../sim/index.ts';
import type { ComponentProtocol } from '../../models/base/component-request.ts';
import { limiter } from '../../models/limiter/limiter.ts';
import type { LimiterPolicy } from '../../models/limiter/policy.ts';
import { tokenBucket } from '../../models/limiter/token-bucket.ts';
import { field, isSet, valueOf } from '../core/field.ts';
import { LIMITS, upTo } from '../core/limits.ts';
import { unlimited } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { rateLimit, type RateLimit } from '../core/value-types.ts';
import { CALL_TIMEOUT, onlyCall } from '../framework/calls.ts';
import type { Component, ComponentType } from '../framework/component-type.ts';
import { REPLICAS } from '../framework/replication.ts';
import { asNode, refsOf } from '../framework/site.ts';

const NO_LIMIT: RateLimit = { rate: LIMITS.rateLimit, per: s(1) };

const RATE = field(
  'rate',
  rateLimit,
  'The rate at which requests are admitted. The token bucket holds the same number of tokens, which limits a burst.',
  {
    isRequired: true,
    key: 'lets in',
    synonyms: ['limit', 'rps', 'qps'],
    keywords: { off: NO_LIMIT, ...unlimited(NO_LIMIT) },
    limit: upTo<RateLimit>(LIMITS.rateLimit, ' requests', ({ rate }) => rate),
  },
);

export const RATE_LIMITER: ComponentType = {
  ...term('rate limiter', { key: 'limiter' }),
  description: 'Forwards requests to one component, and rejects those that exceed its rate.',
  fields: [RATE],
  calls: { count: 'exactly one' },
  probes: { needs: () => true, failsOver: false },
  build(component, site) {
    const use = site.use({ limiter, tokenBucket });
    const call = onlyCall(component);
    const target = refsOf<ComponentProtocol>(site, call.to);
    const policy = use.tokenBucket(valueOf(component, RATE)) as LimiterPolicy<unknown>;
    // The limiter needs its own timeout to detect a silent primary.
    const failover = { routing: 'failover', timeout: valueOf(call, CALL_TIMEOUT) } as const;
    const isReplicated = isSet(site.components.get(call.to) as Component, REPLICAS);
    return asNode({
      actor: use.limiter<ComponentProtocol, unknown>({ target, policy, ...(isReplicated ? failover : {}) }),
    });
  },
};
