/**
 * Uses the isolation checker to verify that each level prevents its anomalies in every random run, and shows the
 * allowed ones in some.
 */
import { describe, expect, test } from '@jest/globals';
import {
  mysql,
  optimisticValidation,
  postgres,
  sqlServer,
  twoPhaseLocking,
  type IsolationRules,
} from '../../../models/index.ts';
import { checkTransactions } from '../../../sim/index.ts';
import { randomTransactions } from './random-transactions.ts';

type Level = Parameters<typeof checkTransactions>[1];

const SEEDS = Array.from({ length: 30 }, (_, seed) => seed);

const refutedIn = (rules: IsolationRules, level: Level): number =>
  SEEDS.filter((seed) => {
    const { status, message } = checkTransactions(randomTransactions(rules, seed).operations, level);
    if (status === 'undecided') throw new Error(`${rules.name}, seed ${seed}, ${level}: ${message}`);
    return status === 'violated';
  }).length;

describe('the isolation checker agrees', () => {
  test.each<{ rules: IsolationRules; kept: Level; broken?: Level }>([
    { rules: postgres('read committed'), kept: 'read committed', broken: 'read atomic' },
    { rules: postgres('repeatable read'), kept: 'strong snapshot isolation', broken: 'serializable' },
    { rules: postgres('serializable'), kept: 'serializable' },
    { rules: mysql('read uncommitted'), kept: 'read uncommitted', broken: 'read committed' },
    { rules: mysql('read committed'), kept: 'read committed', broken: 'read atomic' },
    { rules: mysql('repeatable read'), kept: 'read committed', broken: 'snapshot isolation' },
    { rules: mysql('serializable'), kept: 'strict serializable' },
    { rules: sqlServer('read uncommitted'), kept: 'read uncommitted', broken: 'read committed' },
    { rules: sqlServer('read committed'), kept: 'read committed', broken: 'read atomic' },
    { rules: sqlServer('repeatable read'), kept: 'strict serializable' },
    { rules: sqlServer('snapshot'), kept: 'strong snapshot isolation', broken: 'serializable' },
    { rules: sqlServer('serializable'), kept: 'strict serializable' },
    { rules: twoPhaseLocking(), kept: 'strict serializable' },
    { rules: twoPhaseLocking({ deadlocks: 'timeout' }), kept: 'strict serializable' },
    { rules: twoPhaseLocking({ deadlocks: 'wait-die' }), kept: 'strict serializable' },
    { rules: twoPhaseLocking({ deadlocks: 'wound-wait' }), kept: 'strict serializable' },
    { rules: optimisticValidation(), kept: 'strict serializable' },
  ])('$rules.name @slow', ({ rules, kept, broken }) => {
    expect({ kept, refuted: refutedIn(rules, kept) }).toEqual({ kept, refuted: 0 });
    if (broken !== undefined) expect(refutedIn(rules, broken)).toBeGreaterThan(2);
  });
});

describe('deadlocks', () => {
  const all = (rules: IsolationRules) => SEEDS.map((seed) => randomTransactions(rules, seed));
  const reasons = (rules: IsolationRules) => [...new Set(all(rules).flatMap(({ aborted }) => aborted))];

  test.each(['wait-die', 'wound-wait'] as const)('%s never leaves a cycle', (deadlocks) => {
    expect(reasons(twoPhaseLocking({ deadlocks }))).toEqual([deadlocks]);
  });

  test('the wait-for graph detects cycles, so no transaction times out', () => {
    expect(reasons(twoPhaseLocking())).toEqual(['deadlock']);
  });

  test('without a graph, the lock timeout resolves them', () => {
    expect(reasons(twoPhaseLocking({ deadlocks: 'timeout' }))).toEqual(['timeout']);
  });
});

test.each([postgres('serializable'), mysql(), twoPhaseLocking(), optimisticValidation()])(
  '$name keeps no transactions or locks once all have finished',
  (rules) => {
    for (const seed of SEEDS)
      expect(randomTransactions(rules, seed).left).toEqual({ transactions: 0, locks: 0, waiting: 0 });
  },
);
