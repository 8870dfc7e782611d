/** Tests the histories that the session checks cannot decide. */
import { expect, test } from '@jest/globals';
import { checkStaleness } from '../../sim/check/consistency/bounded-staleness.ts';
import { checkGuarantee } from '../../sim/check/consistency/check-guarantee.ts';
import { checkSessionReads } from '../../sim/check/consistency/older-reads.ts';
import { ConfigError } from '../../sim/index.ts';

const historyOf = (...rows) =>
  rows.map(([f, value, invoked, completed], id) => {
    const times = { invoked, completed, invokedAt: invoked, completedAt: completed };
    return { id, f, client: 'c', key: 'k', outcome: 'ok', [f === 'read' ? 'output' : 'input']: value, ...times };
  });

test.each([
  ['a sequential session', ['read', 1, 3, 4], {}, 'held'],
  ['overlapping operations', ['read', 1, 1, 4], {}, 'undecided'],
  ['a value that was never written', ['read', 2, 3, 4], {}, 'undecided'],
  ['a write of the initial value', ['read', 1, 3, 4], { initial: 1 }, 'undecided'],
])('read your writes with %s', (_, read, options, status) => {
  expect(checkGuarantee(historyOf(['write', 1, 0, 2], read), 'read your writes', options).status).toBe(status);
});

test('an unknown operation is rejected', () => {
  expect(() => checkGuarantee(historyOf(['append', 1, 0, 1]), 'read your writes')).toThrow(ConfigError);
});

test('staleness is undecided if the search runs out of steps', () => {
  const writes = [1, 2, 1, 2].map((value, i) => ['write', value, i, 50 + i]);
  const reads = [1, 2, 1, 2, 1].map((value, i) => ['read', value, 10 + 2 * i, 11 + 2 * i]);
  const history = historyOf(...writes, ...reads);
  expect(checkStaleness(history, 0, { budget: 1 }).status).toBe('undecided');
  expect(checkStaleness(history, 0).status).toBe('violated');
});

test('a listener gets every older read, and the result has the first', () => {
  const accesses = [3, 1, 2].map((read, at) => ({ session: 0, key: 0, invoked: at, completed: at, read }));
  const found = [];
  const { older } = checkSessionReads(accesses, 'monotonic reads', 'numbered', (one) => found.push(one));
  expect([older.read, found]).toEqual([accesses[1], accesses.slice(1)]);
});
