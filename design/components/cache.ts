/** The `cache` component. */
import { cacheServer } from '../../models/cache/cache-server.ts';
import { lru } from '../../models/cache/lru.ts';
import { field, valueOf } from '../core/field.ts';
import { ABSENT, noLimit } from '../core/special-values.ts';
import { term } from '../core/terms.ts';
import { after, oneOf } from '../core/value-types.ts';
import { CAPACITY } from '../framework/standard-fields.ts';
import type { ComponentType } from '../framework/component-type.ts';
import { asNode, defined } from '../framework/site.ts';

const TTL = field('ttl', after, 'The time after which an entry expires.', {
  absent: 'never',
  key: 'expires',
  keywords: noLimit(ABSENT),
});
const SINGLE_FLIGHT = field(
  'single flight',
  oneOf(
    term('yes', { key: 'one loads', synonyms: ['true', 'on'] }),
    term('no', { key: 'everybody loads', synonyms: ['false', 'off'] }),
  ),
  'Whether only one caller loads a missing key while the others wait. This prevents a cache stampede.',
  { default: 'no', key: 'on miss', synonyms: ['singleflight', 'request coalescing'] },
);

export const CACHE: ComponentType = {
  ...term('cache', { synonyms: ['redis', 'memcached'] }),
  description: 'An in-memory cache for the cache-aside pattern. To use it, name it in the `cache` option of a call.',
  fields: [CAPACITY, TTL, SINGLE_FLIGHT],
  notCallable: 'name it in the `cache` option of the call whose responses it caches',
  isCache: true,
  cacheTtl: (component) => valueOf(component, TTL) ?? Infinity,
  build(component, site) {
    const use = site.use({ cacheServer, lru });
    return asNode({
      actor: use.cacheServer({
        capacity: valueOf(component, CAPACITY),
        policy: use.lru(),
        tokens: valueOf(component, SINGLE_FLIGHT) === 'one loads' ? 'exclusive' : 'none',
        ...defined({ ttl: valueOf(component, TTL) }),
      }),
    });
  },
};
