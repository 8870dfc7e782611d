/** Tests the checks that compare the final state of a run with its history. */
import { describe, expect, test } from '@jest/globals';
import * as fc from 'fast-check';
import { reportRead, StateUnavailable } from '../../sim/check/final-state.ts';
import * as sim from '../../sim/index.ts';
import { load, verdictOf, viewOf } from './scripted-requests.ts';

const historyOf = (operations) => load(operations.length, 1, (i) => operations[i]);

describe('finalState', () => {
  const verdictAfter = (reads, result) => {
    const predicate = () => {
      for (const whyEmpty of reads) reportRead(whyEmpty, 'stock');
      if (result instanceof Error) throw result;
      return result;
    };
    return verdictOf(sim.finalState('c', predicate), []);
  };

  test.each([
    [[], [], 'held'],
    [[], [0], 'violated'],
    [[], '', 'violated'],
    [['empty', 'empty'], true, 'undecided'],
    [['empty', undefined], true, 'held'],
    [[undefined, 'empty'], true, 'held'],
    [['empty'], false, 'violated'],
    [[], new StateUnavailable('down'), 'undecided'],
  ])('after the reads %j, the result %j is %s', (reads, result, status) => {
    expect(verdictAfter(reads, result).status).toBe(status);
  });

  test.each([undefined, null, 1, {}])('rejects the result %j', (result) => {
    expect(() => verdictAfter([], result)).toThrow(sim.ConfigError);
  });

  test('does not hide an error of the predicate', () => {
    expect(() => verdictAfter([], new RangeError())).toThrow(RangeError);
  });

  test('lists the offending rows as JSON, and the keys that were read', () => {
    const { witness } = verdictAfter([undefined, undefined], [{ id: 1n, data: Buffer.from([1, 255]) }, [2], undefined]);
    const rows = [{ id: '1', data: '\\x01ff' }, { value: [2] }, { value: null }];
    expect(witness.facts).toEqual({ keysRead: ['stock'], rows, rowCount: 3 });
  });
});

test('a missing effect is lost only if the backlog is readable and does not have it', async () => {
  const item = fc.record({ effects: fc.constantFrom(0, 0, 1, 1, 1, 2), isQueued: fc.boolean() });
  const property = fc.property(fc.array(item, { maxLength: 3 }), fc.boolean(), (items, isReadable) => {
    const ids = items.map((_, i) => String(i));
    const effects = () => ids.flatMap((id) => Array(items[id].effects).fill(id));
    const pending = () => (isReadable ? ids.filter((id) => items[id].isQueued) : undefined);
    const open = items.filter((one) => one.effects === 0);
    const isWrong = items.some((one) => one.effects > 1) || (isReadable && open.some((one) => !one.isQueued));
    const isShown = open.length < items.length && (isReadable || open.length === 0);
    for (const check of [
      sim.exactlyOnce({ f: 'pay', effects, pending }),
      sim.eachHasOne({ name: 'c', cause: 'order', effect: 'bill', causes: () => ids, effects, pending }),
    ]) {
      const verdict = verdictOf(check, historyOf(ids.map((input) => ({ f: 'pay', input }))));
      expect(verdict.status).toBe(isWrong ? 'violated' : isShown ? 'held' : 'undecided');
      expect(verdict.pending ?? 0).toBe(isReadable && !isWrong ? open.length : 0);
    }
  });
  await fc.assert(property);
});

test('an effect in a run without operations violates exactlyOnce', () => {
  expect(verdictOf(sim.exactlyOnce({ f: 'pay', effects: () => ['a'] }), []).witness.facts.kind).toBe('from-nowhere');
});

test.each([
  ['ok', undefined, { status: 'undecided', reason: 'state-unreadable' }],
  ['ok', ['a'], { status: 'held' }],
  ['ok', ['b'], { status: 'violated' }],
  ['fail', [], { status: 'undecided' }],
])('a publish that ends as %s, if the broker has finished %j', (outcome, finished, expected) => {
  const check = sim.messageQueueDelivery({ contents: () => finished && { queued: [], dead: [], finished } });
  expect(verdictOf(check, historyOf([{ f: 'publish', input: 'a', outcome }]))).toMatchObject(expected);
});

test.each([
  [{ n: 1 }, true],
  [{ n: 2 }, false],
  [undefined, false],
])('the durability checks find a write in a store with %j: %s', (value, isStored) => {
  for (const check of [
    sim.lastWritesKept({ values: () => value && new Map([['x', value]]) }),
    sim.noAcknowledgedWriteLost({ survivors: () => value && [value] }),
  ])
    expect(check.begin(viewOf([])).isStored({ key: 'x', input: { n: 1 } })).toBe(isStored);
});

test.each([
  [['fail', 'ok'], 'held'],
  [['ok', 'fail'], 'held'],
  [['fail', 'info'], 'undecided'],
  [['fail', 'pending'], 'undecided'],
  [['fail', 'fail'], 'violated'],
])('one effect of attempts with one idempotency key and the outcomes %j is %s', (outcomes, status) => {
  const attempts = historyOf(outcomes.map((outcome) => ({ f: 'pay', input: 'a', outcome })));
  expect(verdictOf(sim.exactlyOnce({ f: 'pay', effects: () => ['a'] }), attempts).status).toBe(status);
});

test.each([
  [['a'], 'violated'],
  [[null, 'a'], 'violated'],
  [['a', null], 'held'],
])('a key that holds null after the writes %j is %s', (inputs, status) => {
  const writes = historyOf(inputs.map((input) => ({ f: 'write', key: 'x', input })));
  expect(verdictOf(sim.lastWritesKept({ values: () => new Map([['x', null]]) }), writes).status).toBe(status);
});

test.each([
  [['pending', 'pending'], 'undecided'],
  [['ok', 'pending'], 'held'],
])('noRequestLost with the outcomes %j is %s', (outcomes, status) => {
  const check = sim.noRequestLost({ needs: ['server'], within: '1s' });
  const nodes = [{ id: 'api', role: 'server', status: 'up' }];
  expect(verdictOf(check, historyOf(outcomes.map((outcome) => ({ outcome }))), { nodes }).status).toBe(status);
});

const WRITE = { f: 'write', input: 'a' };

test.each([
  [null, [WRITE, { f: 'delete' }], 'held'],
  [null, [WRITE, { f: 'clear', key: '' }], 'held'],
  [null, [{ f: 'delete', outcome: 'info' }, WRITE], 'held'],
  [null, [{ f: 'delete' }, WRITE], 'violated'],
  [null, [WRITE, { f: 'delete', outcome: 'fail' }], 'violated'],
  [null, [WRITE, { f: 'delete', key: 'y' }], 'violated'],
  [null, [WRITE, { f: 'read', output: null }], 'violated'],
  [null, [WRITE, { f: 'fetch', output: 'a' }, { f: 'fetch', output: 'a' }], 'violated'],
  [null, [WRITE, { f: 'take', output: 'a' }, { f: 'take', output: null }], 'held'],
  [null, [WRITE, { f: 'drop', output: true }, { f: 'drop', output: true }], 'held'],
  [0, [{ f: 'read', output: 0 }, WRITE], 'violated'],
  [0, [{ f: 'read', output: 0 }, WRITE, { f: 'reset' }], 'held'],
  ['A', [{ f: 'read', output: 0 }, WRITE, { f: 'read', output: 'A' }], 'held'],
])('the unwritten final value %j after %j is %s', (value, operations, status) => {
  const history = historyOf(operations.map((op) => ({ key: 'x', ...op })));
  expect(verdictOf(sim.lastWritesKept({ values: () => new Map([['x', value]]) }), history).status).toBe(status);
});

test.each([
  [null, true],
  ['a', false],
])('with the final value %j, the verdict names the operation that is assumed to reset it: %p', (value, isNamed) => {
  const history = historyOf([WRITE, { f: 'evict' }].map((op) => ({ key: 'x', ...op })));
  const { status, message } = verdictOf(sim.lastWritesKept({ values: () => new Map([['x', value]]) }), history);
  expect([status, message.includes('evict')]).toEqual(['held', isNamed]);
});

test.each([
  [undefined, 10, 'violated'],
  ['worker', 10, 'violated'],
  ['store', 10, 'held'],
  ['store', 13, 'violated'],
])('the order of a job that %s completes late, and that began at %i, is %s', (node, invoked, status) => {
  const history = [
    { f: 'publish', client: 'producer', input: 'a', invoked: 0, completed: 1 },
    { f: 'publish', client: 'producer', input: 'b', invoked: 2, completed: 3 },
    { f: 'process', client: 'worker/1', input: 'a', invoked, completed: 20, node },
    { f: 'process', client: 'worker/2', input: 'b', invoked: 11, completed: 12, node },
  ];
  expect(verdictOf(sim.messageOrder(), historyOf(history)).status).toBe(status);
});
