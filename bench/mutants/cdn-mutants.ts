/** Mutants of the caches of a CDN. */
import type { Mutant } from './mutant.ts';

export const CDN_MUTANTS: readonly Mutant[] = [
  {
    name: 'purge-missed-before-another',
    bug: 'A cache that receives a purge assumes that it has received all earlier ones.',
    file: 'models/cdn/purge-sync.ts',
    find: 'epoch === heard.epoch && since === heard.since + 1',
    replace: 'epoch === heard.epoch && since > heard.since',
    scenario: 'lost-purge-synced',
    profile: 'network',
    property: 'staleness within 2s',
  },
  {
    name: 'age-from-arrival',
    bug: 'The age of a response is counted from its arrival instead of from its request.',
    file: 'models/cdn/cdn-cache.ts',
    find: 'updated, confirmed, askedAt, ctx);',
    replace: 'updated, confirmed, ctx.clock.monotonic, ctx);',
    scenario: 'cache-tiers-age-header',
    profile: 'network',
    property: 'staleness within 3s',
  },
  {
    name: 'pieces-of-two-pages',
    bug: 'A cache combines byte ranges from different versions of a resource.',
    file: 'models/cdn/response-store.ts',
    find: 'old !== undefined && tag !== undefined && strongTag(old.headers) === tag',
    replace: 'old !== undefined && tag !== undefined',
    scenario: 'range-request-if-range',
    profile: 'network',
    property: 'every download is a single version of the page',
  },
];
