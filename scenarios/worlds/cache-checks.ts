/**
 * The checks for every cache in the bundled scenarios: it stays within its capacity and, if readers share loads, loads
 * each key once at a time.
 */
import { cacheInvariants, type CacheView, type Check } from '../../sim/index.ts';
import type { CacheTable } from '../../models/index.ts';

interface Caching {
  readonly table: CacheTable<unknown, unknown>;
  /** The loads in flight, by key. */
  readonly fills?: ReadonlyMap<string, { readonly loads?: number }>;
}

interface CacheCheckOptions {
  /**
   * Whether to check that no key has two loads in flight.
   * @defaultValue `false`
   */
  readonly oneLoader?: boolean;
}

/** Returns the checks for all caches with the given role. */
export function cacheChecks(
  role: string,
  capacity: number,
  { oneLoader = false }: CacheCheckOptions = {},
): readonly Check[] {
  const evaluated = oneLoader ? [KEEPS_CAPACITY, ONE_LOADER] : [KEEPS_CAPACITY];
  return cacheInvariants<Caching>({
    roles: [role],
    view({ table, fills }): CacheView {
      const loading = oneLoader ? [...(fills ?? [])].map(([key, { loads = 1 }]) => [key, loads] as const) : [];
      return { entries: [], size: table.entries.size, capacity, loading };
    },
  }).filter((check) => evaluated.includes(check.name));
}

const KEEPS_CAPACITY = 'the cache stays within its capacity';
/** The ID of the check that no key has two loads in flight. */
export const ONE_LOADER = 'one load per key at a time';
