/**
 * Shards the tests that loop over all scenarios or mutants. With `ORRERY_SHARD=2/4` they take every fourth, starting at
 * the second.
 */
const [part = 1, parts = 1] = (process.env['ORRERY_SHARD'] ?? '1/1').split('/').map(Number);
if (!(Number.isInteger(part) && Number.isInteger(parts) && part >= 1 && part <= parts))
  throw new Error(`ORRERY_SHARD: got ${process.env['ORRERY_SHARD']}, expected a part and how many there are: 2/4`);

/** With fewer cases than shards, some shards repeat a case, because Jest rejects an empty table. */
export function inShard<T>(cases: readonly T[]): T[] {
  const period = Math.min(parts, cases.length);
  return cases.filter((_, i) => i % period === (part - 1) % period);
}

/** The number of shards, which is 1 without sharding. */
export const SHARDS = parts;
