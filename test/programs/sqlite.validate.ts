/** SQLite keeps its guarantees on the simulated disk, wherever a crash falls. SQLITE_SEEDS sets the size of the sample. */
import { expect, test } from '@jest/globals';
import { damagedAmong, startsOfLedger } from './sqlite/ledger.ts';

const SEEDS = Number(process.env.SQLITE_SEEDS ?? 10);

test.each(['delete', 'truncate', 'wal'])(
  'commits are atomic and durable in %s mode',
  async (mode) => {
    for (let seed = 1; seed <= SEEDS; seed++) {
      const starts = await startsOfLedger({ MODE: mode }, seed);
      expect(starts).toHaveLength(5);
      expect([seed, damagedAmong(starts)]).toEqual([seed, []]);
    }
  },
  600_000,
);
