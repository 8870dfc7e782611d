/** Searches each failover policy and replication mode, and expects exactly the violations that the manual allows. */
import { describe, expect, test } from '@jest/globals';
import { searchFailovers, seedsOf, TABLE, TYPES } from './guarantees.ts';

const SCHEDULES = Number(process.env.ORRERY_SCHEDULES ?? 100);

describe.each(TYPES)('%s', (type) => {
  describe.each(TABLE)('$policy, $mode', ({ violable, ...row }) => {
    const isSafe = violable.length === 0;

    // With one replica, some unsafe rows cannot fail over, or cannot acknowledge a write on one side of a partition.
    test.each(isSafe ? [1, 2, 3, 4] : [2, 4])('%i replicas', (replicas) => {
      expect(searchFailovers({ ...row, type, replicas }, isSafe ? SCHEDULES : 200)).toEqual(seedsOf(violable));
    });

    if (!isSafe) return;

    test('no write is lost while clocks freeze', () => {
      expect(searchFailovers({ ...row, type, replicas: 2 }, SCHEDULES, true)).not.toHaveProperty('writes');
    });

    test.each(['regions: [a, b, c]', ...(row.policy === 'operator' ? ['strict: yes'] : [])])('with %s', (fields) => {
      expect(searchFailovers({ ...row, type, replicas: 2, fields }, SCHEDULES)).toEqual({});
    });
  });
});
