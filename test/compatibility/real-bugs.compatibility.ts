import { expect, test } from '@jest/globals';
import { readCases } from '../../bench/real-bugs/cases.ts';
import { measure } from '../../bench/real-bugs/search.ts';

test.each(['node-redis-2032', 'postgres-1204', 'write-file-atomic-22'])(
  'the default search finds %s, and nothing in the fixed version @long',
  (name) => {
    const bug = readCases().find((one) => one.name === name)!;
    const search = { build: process.cwd(), findings: 'all', seed: '1' } as const;
    const affected = measure(bug, { ...search, version: 'affected', most: 100 });
    expect(affected.found).toBeDefined();
    const most = Math.max(10, affected.schedules);
    expect(measure(bug, { ...search, version: 'fixed', most })).toMatchObject({ schedules: most, others: [] });
  },
  180_000,
);
