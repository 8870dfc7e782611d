import { expect, test } from '@jest/globals';
import { ms } from '../../sim/index.ts';
import { counterOf, successRate } from '../support/run-design.ts';
import { failoverOf, runStore } from './etcd-failover.ts';

test.each(['etcd', 'raft store, election timeout: 5s', 'etcd, election timeout: 80ms'])(
  '%s has a leader when the clients start',
  (type) => {
    expect(successRate(runStore(type, []))).toBe(1);
  },
);

test('etcd replaces a killed leader after one to two election timeouts @slow', () => {
  const time = failoverOf('etcd', 'a');
  expect(time).toBeGreaterThan(ms(900));
  expect(time).toBeLessThan(ms(2_100));
});

test('etcd keeps a leader that pauses for less than the election timeout', () => {
  const result = runStore('etcd', ['pause: db.1, at: 2s, for: 800ms']);
  expect(['db.1', 'db.2', 'db.3'].map((node) => counterOf(result, node, 'elections'))).toEqual([1, 0, 0]);
});

test('a leader without a majority serves nothing', () => {
  expect(successRate(runStore('etcd', ['kill: [db.2, db.3], at: 2s']), 2)).toBe(0);
});
