/** Mutants of the caches of a CDN. */
import type { Mutant } from './mutant.ts';

export const CDN_MUTANTS: readonly Mutant[] = [
  {
    name: 'purge-missed-before-another',
    bug: 'Whoever hears of a purge believes to have heard of all before it.',
    file: 'models/cdn/purge-sync.ts',
    find: 'epoch === heard.epoch && since === heard.since + 1',
    replace: 'epoch === heard.epoch && since > heard.since',
    scenario: 'lost-purge-synced',
    profile: 'network',
    property: 'staleness within 2s',
  },
  {
    name: 'age-from-arrival',
    bug: 'A page is taken for as old as its way was long ago: its age counts from when it came, not from when it was asked for.',
    file: 'models/cdn/cdn-cache.ts',
    find: 'updated, confirmed, askedAt, ctx);',
    replace: 'updated, confirmed, ctx.clock.monotonic, ctx);',
    scenario: 'ignored-age-told',
    profile: 'network',
    property: 'staleness within 3s',
  },
  {
    name: 'pieces-of-two-pages',
    bug: 'A cache puts the pieces of an address together, whatever page they are of.',
    file: 'models/cdn/response-store.ts',
    find: 'old !== undefined && tag !== undefined && strongTag(old.headers) === tag',
    replace: 'old !== undefined && tag !== undefined',
    scenario: 'mixed-download-checked',
    profile: 'network',
    property: 'every download is a single version of the page',
  },
];
