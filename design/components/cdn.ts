/** The `cdn` component. */
import { lru } from '../../models/cache/lru.ts';
import { cdnCache } from '../../models/cdn/cdn-cache.ts';
import type { UpstreamProtocol } from '../../models/cdn/upstreams.ts';
import { field, isSet, valueOf } from '../core/field.ts';
import { FOREVER, noLimit } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { after, oneOf } from '../core/value-types.ts';
import { CALL_TIMEOUT, onlyCall } from '../framework/calls.ts';
import { CAPACITY, instancesField } from '../framework/standard-fields.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { finalCodesOf } from '../framework/proxy-retries.ts';
import { asNode, refsOf } from '../framework/site.ts';

const EDGES = instancesField(
  'The number of edge servers. Without it, the CDN is a managed service, which never crashes.',
);
const TTL = field('ttl', after, 'The time for which an edge serves a cached response.', {
  default: '10s',
  key: 'expires',
  keywords: noLimit(FOREVER),
});
const RETRY_ON = field(
  'retry on',
  oneOf('unreachable', 'rejections', 'read errors'),
  'The failures after which a read goes to the next instance of the origin, each with those before it: no response, a rejection, and an `error rate`. Writes are not retried.',
  { default: 'unreachable', source: 'CloudFront: origin connection attempts' },
);

export const CDN: ComponentType = {
  ...term('cdn'),
  description:
    'A content delivery network that caches the responses of one origin. Each edge sends writes to one fixed node, so put a server between a CDN and a replicated component.',
  fields: [EDGES, CAPACITY, TTL, RETRY_ON],
  calls: { count: 'exactly one', options: [CALL_TIMEOUT] },
  probes: { failsOver: true },
  isManaged: (cdn) => !isSet(cdn, EDGES),
  cacheTtl: (component) => valueOf(component, TTL),
  ignoresClocks: ['wall'],
  build(component, site, index) {
    const use = site.use({ cdnCache, lru });
    const call = onlyCall(component);
    const upstreams = refsOf<UpstreamProtocol>(site, call.to);
    // Writes go only to the first upstream, so each edge starts its list with a different one.
    const first = index % upstreams.length;
    return asNode({
      actor: use.cdnCache({
        upstreams: [...upstreams.slice(first), ...upstreams.slice(0, first)],
        asks: true,
        retryOn: valueOf(component, RETRY_ON),
        ...finalCodesOf(valueOf(component, RETRY_ON), site),
        capacity: valueOf(component, CAPACITY),
        policy: use.lru(),
        defaultTtl: valueOf(component, TTL),
        timeout: valueOf(call, CALL_TIMEOUT),
      }),
    });
  },
};
