/** Hot keys expire while the database is slow, and every reader tries to reload them. */
import { choice, count, holds, s, violates } from '../sim/index.ts';
import { loadOnMiss, singleFlight, staleWhileRevalidate, xFetch, type RefreshPolicy } from '../models/index.ts';
import { ONE_LOADER } from './worlds/cache-checks.ts';
import { hotKeyChecks, hotKeyNemesis, hotKeys, slowDatabase } from './worlds/hot-keys.ts';
import { defineVariants, linkFixes } from './worlds/variants.ts';

const design = defineVariants({
  tags: [
    'caching',
    'cache stampede',
    'thundering herd',
    'TTL',
    'hot key',
    'request coalescing',
    'stale-while-revalidate',
    'probabilistic early expiration',
    'XFetch',
    'read-through',
    'start here',
  ],
  seed: 'stampede',
  params: { rate: count(240, { min: 1, max: 2_000, doc: 'reads per second; the database can serve 100' }) },
  duration: s(12),
  build: ({ world, params, duration }, own: { refresh: RefreshPolicy }) =>
    hotKeys({ world, duration, rate: params.rate, ...own }),
  faults: slowDatabase,
  checks: hotKeyChecks,
  nemesis: hotKeyNemesis,
});

const REFRESH = {
  none: loadOnMiss(),
  'single-flight': singleFlight(),
  'stale-while-revalidate': staleWhileRevalidate({ for: '3s' }),
  xfetch: xFetch(),
} as const;

export default linkFixes([
  design({
    name: 'stampede',
    title: 'Cache stampede',
    question: 'When hot keys expire while the database is slow, is each key loaded once, or once per reader?',
    explanation:
      'When a hot key expires, every reader misses the cache and queries the slow database. No query finishes before its reader times out, so nothing is cached again and the overload outlasts its cause.',
    fixedBy: ['stampede-single-flight'],
    params: {
      refresh: choice<keyof typeof REFRESH>(
        'none',
        ['none', 'single-flight', 'stale-while-revalidate', 'xfetch'],
        'stampede protection',
      ),
    },
    with: ({ refresh }) => ({ refresh: REFRESH[refresh] }),
    expect({ refresh }) {
      if (refresh === 'none') return violates([ONE_LOADER, 'goodput recovers']);
      return refresh === 'xfetch' ? violates(ONE_LOADER, { also: ['goodput recovers'] }) : holds();
    },
  }),
  design({
    name: 'stampede-single-flight',
    title: 'Cache stampede prevented by single flight',
    question: 'Does single flight protect a slow database when hot keys expire?',
    explanation: 'A reader that misses waits for the load already in flight, so the database gets one request per key.',
    with: { refresh: REFRESH['single-flight'] },
    expect: holds(),
  }),
]);
