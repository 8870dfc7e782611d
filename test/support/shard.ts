/** For tests that go through all scenarios or planted bugs. `ORRERY_SHARD=2/4`, as in CI, has them take every fourth, from the second on. */
const [part = 1, parts = 1] = (process.env['ORRERY_SHARD'] ?? '1/1').split('/').map(Number);
if (!(Number.isInteger(part) && Number.isInteger(parts) && part >= 1 && part <= parts))
  throw new Error(`ORRERY_SHARD: got ${process.env['ORRERY_SHARD']}, expected a part and how many there are: 2/4`);

export const inShard = <T>(cases: readonly T[]): T[] => cases.filter((_, i) => i % parts === part - 1);

/** 1 where all are taken. */
export const SHARDS = parts;
